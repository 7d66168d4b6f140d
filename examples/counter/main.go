// Command counter is an example for applications: a replicated counter with an
// HTTP API, which tolerates the loss of any minority of its nodes.
// [docs/start/getting-started.md] shows how to run three nodes, and
// [docs/operate/kubernetes.md] how to deploy them.
//
// [docs/start/getting-started.md]: https://github.com/tenet-go/tenet/blob/main/docs/start/getting-started.md
// [docs/operate/kubernetes.md]: https://github.com/tenet-go/tenet/blob/main/docs/operate/kubernetes.md
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

// counter is the state machine. Each command is a number to add. Value holds
// the sum, and provides the snapshots.
type counter struct{ replicated.Value[int] }

func (c *counter) Apply(_ uint64, command string) string {
	n, _ := strconv.Atoi(command) // it was checked
	c.State += n
	return strconv.Itoa(c.State)
}

// patience is the request timeout, which expires if there is no quorum.
const patience = 10 * time.Second

func main() {
	config := replicated.Flags(flag.CommandLine)
	config.Naming.Flags(flag.CommandLine)
	listen := flag.String("http", ":8080", "listen `address` of the HTTP API")
	flag.Parse()
	config.Application, config.Logger = "counter", slog.Default()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)

	clients, err := net.Listen("tcp", *listen) // before the first start stores the members
	if err != nil {
		log.Fatal(err)
	}
	c := &counter{}
	node, err := replicated.Start(ctx, c, *config)
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /add/{n}", func(w http.ResponseWriter, r *http.Request) {
		if _, err := strconv.Atoi(r.PathValue("n")); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		result, err := node.Do(ctx, r.PathValue("n"))
		answer(w, result, err)
	})
	http.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		var value int
		err := node.Read(ctx, func() { value = c.State })
		answer(w, value, err)
	})
	http.Handle("GET /node/", http.StripPrefix("/node", monitor.Handler(node)))
	go func() { log.Fatal(http.Serve(clients, nil)) }()
	err = node.Wait(ctx)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func answer(w http.ResponseWriter, result any, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, result)
}
