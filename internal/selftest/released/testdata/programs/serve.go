// The programs of TestRollingUpgrade consist of this file and some of the others.
// They are built at a release and from the checkout, so they must use only the API
// that both have. The first argument selects a role, such as a node of a service.
// The test calls a program over HTTP.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

// roles has the main function of each role. Each file adds its own.
var roles = map[string]func(context.Context){}

var listen = flag.String("http", "", "the `address` for the test")

func main() {
	role, ok := roles[os.Args[1]]
	if !ok {
		log.Fatalf("unknown role %q", os.Args[1])
	}
	os.Args = os.Args[1:] // the role parses the rest
	role(lifetime())
}

// lifetime ends with SIGTERM, or when standard input is closed.
func lifetime() context.Context {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	return ctx
}

// serve begins to serve the test in the background.
func serve() {
	handle("/ping", func(context.Context, string) (string, error) { return "", nil })
	go func() { log.Fatal(http.ListenAndServe(*listen, nil)) }()
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	exitOn(err)
	return v
}

func handle(path string, f func(context.Context, string) (string, error)) {
	http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
		var result string
		body, err := io.ReadAll(r.Body)
		if err == nil {
			result, err = f(r.Context(), string(body))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, result)
	})
}

// handleProblems serves what a node reports to its operator.
func handleProblems(problems func(context.Context) []string) {
	handle("/problems", func(ctx context.Context, _ string) (string, error) {
		return strings.Join(problems(ctx), "\n"), nil
	})
}

// A list is a client of a linearizable list of values.
type list struct {
	// add appends a value, and returns the length of the list.
	add func(ctx context.Context, value string) (int, error)
	all func(ctx context.Context) ([]string, error)
}

// handleList serves a list as the test's register, whose value is the last element.
func handleList(l list) {
	handle("/write", func(ctx context.Context, value string) (string, error) {
		length, err := l.add(ctx, value)
		return fmt.Sprint(length), err
	})
	handle("/read", func(ctx context.Context, _ string) (string, error) {
		values, err := l.all(ctx)
		if err != nil || len(values) == 0 {
			return "", err
		}
		return values[len(values)-1], nil
	})
	handle("/writes", func(ctx context.Context, _ string) (string, error) {
		values, err := l.all(ctx)
		if err != nil {
			return "", err
		}
		byPosition := map[int]string{}
		for i, value := range values {
			byPosition[i+1] = value
		}
		return toJSON(byPosition)
	})
}

func toJSON(v any) (string, error) {
	text, err := json.Marshal(v)
	return string(text), err
}
