/** A token endpoint like AWS STS. It exchanges the tokens of one ServiceAccount, and logs the Pod of each token. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { PORT, SUBJECT, ACCESS_KEY, SECRET_KEY } = process.env;

createServer(async (request, response) => {
  const token = new URLSearchParams(await text(request)).get('WebIdentityToken');
  if (token === null) {
    response.end();
    return;
  }
  const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
  if (claims.sub !== SUBJECT) {
    response
      .writeHead(403)
      .end(
        '<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to perform sts:AssumeRoleWithWebIdentity</Message></Error></ErrorResponse>',
      );
    return;
  }
  process.stdout.write(`${claims['kubernetes.io'].pod.name}\n`);
  const expiration = new Date(Date.now() + 3_600_000).toISOString();
  const credentials = `<AccessKeyId>${ACCESS_KEY}</AccessKeyId><SecretAccessKey>${SECRET_KEY}</SecretAccessKey><Expiration>${expiration}</Expiration>`;
  response.end(
    `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>${credentials}</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
  );
}).listen(Number(PORT));
