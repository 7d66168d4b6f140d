package sqltx_test

import (
	"context"
	"database/sql"
	"log"
	"net/http"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

var databases map[string]*sql.DB // from sql.Open

func ExampleOpen_replicated() {
	ctx := context.Background()
	m, err := sqltx.Open(ctx, coordinator.Config{
		Dir: "data", Name: "bank",
		Replicated: &replicated.Config{
			ID: 1, Peers: replicated.Peers{1: "app1:7001", 2: "app2:7001", 3: "app3:7001"},
			TLS: &replicated.TLS{CA: "certs/ca.pem", Cert: "certs/node-1.pem", Key: "certs/node-1.key"},
		},
	}, databases)
	if err != nil {
		log.Fatal(err)
	}
	admin := http.NewServeMux()
	admin.Handle("/transactions", m.Handler())
	log.Fatal(http.ListenAndServe("localhost:8080", admin))
}
