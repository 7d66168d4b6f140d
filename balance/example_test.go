package balance_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/tenet-go/tenet/balance"
)

// A backend that fails five times in a row is ejected.
func Example() {
	pool := balance.New(balance.Backends("a:80", "b:80", "c:80"), balance.LeastRequests)
	failed := 0
	for range 1000 {
		b, done := pool.Pick(context.Background())
		var err error
		if b.Address == "b:80" {
			err = errors.New("connection refused")
			failed++
		}
		done(err)
	}
	fmt.Println(failed, "of 1000 requests failed")
	// Output: 5 of 1000 requests failed
}

func ExampleTransport() {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "this is ", r.Host, r.URL)
	}))
	defer server.Close()

	pool := balance.New(balance.Backends(server.URL), balance.PeakEWMA)
	client := &http.Client{Transport: &balance.Transport{Pool: pool}}
	resp, err := client.Get("http://users.invalid/42")
	if err != nil {
		log.Panic(err)
	}
	body, err := io.ReadAll(resp.Body)
	fmt.Println(string(body), errors.Join(err, resp.Body.Close()))
	// Output: this is users.invalid/42 <nil>
}

// One backend sheds load, and the other one gets the request.
func ExampleRetryIdempotent() {
	busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer busy.Close()
	idle := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer idle.Close()

	pool := balance.New(balance.Backends(busy.URL, idle.URL), balance.RoundRobin)
	client := &http.Client{Transport: &balance.Transport{Pool: pool, Retry: balance.RetryIdempotent}}
	for range 2 {
		resp, err := client.Get("http://users.invalid/42")
		if err != nil {
			log.Panic(err)
		}
		fmt.Println(resp.Status, resp.Body.Close())
	}
	// Output:
	// 200 OK <nil>
	// 200 OK <nil>
}

func ExamplePool_Pick() {
	ctx := context.Background()
	call := func(context.Context, string) error { return nil }

	pool := balance.New(balance.Backends("10.0.0.1:80", "10.0.0.2:80"), balance.PeakEWMA)
	b, done := pool.Pick(ctx) // b is nil only if the pool is empty
	err := call(ctx, b.Address)
	done(err)

	fmt.Println(err)
	// Output: <nil>
}

func ExampleNewWithConfig() {
	pool, err := balance.NewWithConfig(balance.Backends("a:80", "b:80"),
		balance.Config{Policy: balance.PeakEWMA, SlowStart: 30 * time.Second})
	if err != nil {
		log.Panic(err)
	}
	pool.Update(balance.Backends("a:80", "b:80", "c:80")) // from service discovery
	pool.SetHealthy("b:80", false)                        // from a failure detector
	for _, s := range pool.Status() {
		fmt.Printf("%s %.1f\n", s.Address, s.Share)
	}
	// Output:
	// a:80 1.0
	// b:80 0.0
	// c:80 0.1
}
