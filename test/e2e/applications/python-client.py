"""Writes to etcd with the settings of the connection Secret that is mounted in the working directory."""
import time
from pathlib import Path

import etcd3

host, port = Path("address").read_text().rsplit(":", 1)
client = etcd3.client(host, port, ca_cert="ca.crt", cert_cert="tls.crt", cert_key="tls.key", timeout=5)
while True:
    try:
        client.put("/app/python", "x")
        print("written", flush=True)
    except Exception as error:
        print(repr(error), flush=True)
    time.sleep(0.5)
