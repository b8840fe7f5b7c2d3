import * as v from 'valibot';
import { type EtcdId, etcdIdOfHex } from './member.ts';

/** The schema of a hexadecimal etcd ID in JSON from a volume or the API. */
export const etcdIdSchema = v.pipe(
  v.string(),
  v.check((text) => etcdIdOfHex(text) !== undefined, 'not a hexadecimal etcd ID'),
  v.transform((text) => etcdIdOfHex(text) as EtcdId),
);

/** A raft index in decimal. It has 64 bits, so JSON cannot hold it as a number. */
export const raftIndexSchema = v.pipe(v.string(), v.regex(/^[0-9]{1,20}$/));
