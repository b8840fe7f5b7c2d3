#!/bin/sh
# Generates the test CAs in this directory with the tools that users have. The keys protect nothing.
# Each NAME.pem has the key exactly as the tool wrote it, followed by the certificates. They are valid for 100 years.
# Last run with OpenSSL 3.0.19, cfssl 1.2.0 and kubeadm 1.34.3.
set -eu
out=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

save() {
  name=$1
  shift
  cat "$@" >"$out/$name.pem"
}
root() {
  name=$1
  shift
  openssl req -x509 -days 36500 -out "$name.crt" "$@"
  save "$name" "$name.key" "$name.crt"
}

# PKCS #8, and names of the type UTF8String.
root openssl-rsa -newkey rsa:2048 -nodes -keyout openssl-rsa.key -subj /CN=etcd-ca

# SEC 1 after a block of parameters, and a name with several values in one component.
openssl ecparam -genkey -name secp384r1 -out openssl-ecdsa.key
root openssl-ecdsa -key openssl-ecdsa.key -utf8 -multivalue-rdn \
  -subj '/DC=example/C=DE/O=Müller, Söhne+OU=Ops/CN=etcd-ca/emailAddress=ops@example.com'

# PKCS #1, no key identifiers, and the T61String and BMPString of old configurations.
openssl genrsa -traditional -out openssl-no-key-id.key 2048
printf '[req]\ndistinguished_name=dn\nstring_mask=default\n[dn]\n' >old.cnf
root openssl-no-key-id -key openssl-no-key-id.key -config old.cnf -utf8 -subj '/O=Müller/OU=Łódź/CN=etcd_ca' \
  -addext basicConstraints=critical,CA:true -addext subjectKeyIdentifier=none -addext authorityKeyIdentifier=none

# A key identifier that is not the SHA-1 of the key.
root openssl-other-key-id -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout openssl-other-key-id.key \
  -config old.cnf -subj /CN=etcd-ca -addext basicConstraints=critical,CA:true -addext subjectKeyIdentifier=0102030405060708

# X.509 version 1, which has no extensions.
openssl req -new -newkey rsa:2048 -nodes -keyout v1.key -subj /CN=etcd-ca -out v1.csr
openssl x509 -req -in v1.csr -signkey v1.key -days 36500 -out v1.crt
save openssl-version-1 v1.key v1.crt

# Two intermediate CAs below an RSA root. The root comes first.
printf 'basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign\n' >ca.ext
parent=openssl-rsa
for name in upper lower; do
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $name.key -subj /CN=$name -out $name.csr
  openssl x509 -req -in $name.csr -CA $parent.crt -CAkey $parent.key -days 36500 -extfile ca.ext -out $name.crt
  parent=$name
done
save openssl-intermediate lower.key openssl-rsa.crt upper.crt lower.crt

initca() {
  echo "{\"CN\": \"$1\", \"key\": {\"algo\": \"$2\", \"size\": $3}, \"names\": [{\"O\": \"etcd\"}], \"ca\": {\"expiry\": \"876000h\"}}" |
    cfssl gencert -initca - | cfssljson -bare "$1"
}
initca cfssl-rsa rsa 2048
save cfssl-rsa cfssl-rsa-key.pem cfssl-rsa.pem
initca cfssl-ecdsa ecdsa 256
save cfssl-ecdsa cfssl-ecdsa-key.pem cfssl-ecdsa.pem
initca issuing rsa 2048
echo '{"signing": {"default": {"expiry": "876000h", "usages": ["cert sign"], "is_ca": true, "ca_constraint": {"is_ca": true}}}}' >ca.json
cfssl sign -ca cfssl-ecdsa.pem -ca-key cfssl-ecdsa-key.pem -config ca.json issuing.csr | cfssljson -bare issuing
save cfssl-intermediate issuing-key.pem issuing.pem cfssl-ecdsa.pem

for pair in rsa:RSA-2048 ecdsa:ECDSA-P256; do
  name=kubeadm-${pair%:*}
  cat >kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: node, criSocket: "unix://$work/none.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
certificatesDir: $work/$name
encryptionAlgorithm: ${pair#*:}
caCertificateValidityPeriod: 876000h
END
  kubeadm init phase certs etcd-ca --config kubeadm.yaml
  save "$name" "$name/etcd/ca.key" "$name/etcd/ca.crt"
done
