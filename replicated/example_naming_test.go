package replicated_test

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/tenet-go/tenet/replicated"
)

// Every pod of a StatefulSet runs this program.
func ExampleNaming() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	app, hostname, ip := new(adder), os.Getenv("HOSTNAME"), os.Getenv("POD_IP")
	tls := &replicated.TLS{Cert: "/tls/tls.crt", Key: "/tls/tls.key", CA: "/tls/ca.crt"}

	node, err := replicated.Start(ctx, app, replicated.Config{
		Dir: "/data", Listen: ":7000", TLS: tls,
		Naming: replicated.Naming{
			Name:      hostname,
			Advertise: ip + ":7000",
			Seeds:     []string{"orders.example.com:7000"},
			Founders:  []string{"orders-0", "orders-1", "orders-2"},
		},
	})
	if err != nil {
		panic(err)
	}
	if err := node.Wait(ctx); err != nil {
		panic(err) // the supervisor restarts the node
	}
}
