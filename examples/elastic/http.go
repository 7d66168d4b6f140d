package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
)

// client keeps a connection for each call that the load can have in flight.
var client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: maxInFlight}}

// respond returns a handler that sends the result of f as JSON.
func respond(f func(*http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		result, err := f(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(w).Encode(result) // the caller notices if this fails
	})
}

// get decodes the JSON at a path into result.
func get(ctx context.Context, address, path string, result any) error {
	body, err := send(ctx, http.MethodGet, address, path)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, result)
}

func post(ctx context.Context, address, path string) error {
	_, err := send(ctx, http.MethodPost, address, path)
	return err
}

func send(ctx context.Context, method, address, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, http.NoBody)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s %s: %s: %s", method, path, response.Status, strings.TrimSpace(string(body)))
	}
	return body, err
}

// freeAddresses returns n different loopback addresses at which nobody listens.
func freeAddresses(n int) (addresses []string, err error) {
	// The listeners close only at the end, so that no port comes twice.
	var listeners []net.Listener
	defer func() {
		for _, listener := range listeners {
			_ = listener.Close()
		}
	}()
	for range n {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		listeners = append(listeners, listener)
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}
