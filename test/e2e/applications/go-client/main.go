// Writes to etcd with the settings of the connection Secret that is mounted in the working directory, and prints the
// result of each write.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func read(key string) string {
	value, err := os.ReadFile(key)
	if err != nil {
		log.Fatal(err)
	}
	return string(value)
}

func main() {
	files := transport.TLSInfo{CertFile: "tls.crt", KeyFile: "tls.key", TrustedCAFile: "ca.crt"}
	tls, err := files.ClientConfig()
	if err != nil {
		log.Fatal(err)
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints:         []string{read("endpoint")},
		Username:          read("username"),
		Password:          read("password"),
		TLS:               tls,
		DialKeepAliveTime: 10 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	for range time.Tick(500 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		if _, err := client.Put(ctx, "/app/go", "x"); err != nil {
			fmt.Println(err)
		} else {
			fmt.Println("written")
		}
		cancel()
	}
}
