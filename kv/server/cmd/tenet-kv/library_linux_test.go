//go:build extended

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"log/slog"
	"net/http"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

// This file lets one test run on both tenet-kv and a program that calls tenet.StartKV.

const (
	// asLibrary is the variable that makes the test binary run serveLibrary.
	asLibrary = "TENET_KV_TEST_AS_LIBRARY"
	// callTimeout is the deadline of a call to either program.
	callTimeout = 5 * time.Second
)

// errRefused marks a write that has failed with the program's error for a full disk.
var errRefused = errors.New("refused")

// storeClient calls one node.
type storeClient interface {
	put(ctx context.Context, key, value string) error
	// checksums returns those of the values under a prefix, from a linearizable read.
	checksums(ctx context.Context, prefix string) (map[string]uint32, error)
}

func checksum(value string) uint32 { return crc32.ChecksumIEEE([]byte(value)) }

type etcdStoreClient struct{ *clientv3.Client }

func (c etcdStoreClient) put(ctx context.Context, key, value string) error {
	_, err := c.Put(ctx, key, value)
	if errors.Is(err, rpctypes.ErrNoSpace) {
		return fmt.Errorf("%w: %w", errRefused, err)
	}
	return err
}

func (c etcdStoreClient) checksums(ctx context.Context, prefix string) (map[string]uint32, error) {
	response, err := c.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return nil, err
	}
	sums := map[string]uint32{}
	for _, pair := range response.Kvs {
		sums[string(pair.Key)] = checksum(string(pair.Value))
	}
	return sums, nil
}

// libraryClient is the client address of serveLibrary.
type libraryClient string

func (c libraryClient) put(ctx context.Context, key, value string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+string(c)+"/"+key, strings.NewReader(value))
	if err != nil {
		return err
	}
	response, err := oneRequestEach.Do(request)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(response.Body)
	err = errors.Join(err, response.Body.Close())
	switch {
	case err != nil, response.StatusCode == http.StatusOK:
		return err
	case response.StatusCode == http.StatusInsufficientStorage:
		return fmt.Errorf("%w: %s", errRefused, text)
	}
	return errors.New(string(text))
}

func (c libraryClient) checksums(ctx context.Context, prefix string) (sums map[string]uint32, err error) {
	page, err := fetchPage(ctx, string(c), "/"+prefix)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(page), &sums)
	return sums, err
}

// serveLibrary runs tenet.StartKV with the flags of namedProcess.launch.
func serveLibrary(args []string) {
	flags := flag.NewFlagSet("", flag.ExitOnError)
	config := replicated.Flags(flags)
	config.Naming.Flags(flags)
	config.Logger = slog.Default()
	clients := flags.String("client-listen", "", "")
	web := flags.String("http", "", "")
	_ = flags.Parse(args) // it exits after an error

	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	store, err := tenet.StartKV(ctx, *config)
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(http.ListenAndServe(*web, monitor.Handler(store.Node()))) }()
	go func() { log.Fatal(http.ListenAndServe(*clients, libraryHandler(store))) }()
	if err := tenet.Wait(ctx, store); err != nil {
		log.Fatal(err)
	}
}

func libraryHandler(store *tenet.KV) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), callTimeout)
		defer cancel()
		value, err := io.ReadAll(r.Body)
		if err == nil {
			_, err = store.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(r.PathValue("key"), string(value))}})
		}
		switch {
		case errors.Is(err, tenet.ErrLogFull) && errors.Is(err, tenet.ErrNotApplied):
			http.Error(w, err.Error(), http.StatusInsufficientStorage)
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	mux.HandleFunc("GET /{prefix}", func(w http.ResponseWriter, r *http.Request) {
		answer, err := store.Get(r.Context(), kv.Get(kv.Prefix(r.PathValue("prefix"))), 0)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		sums := map[string]uint32{}
		for _, pair := range answer.Results[0].Pairs {
			sums[pair.Key] = checksum(pair.Value)
		}
		_ = json.NewEncoder(w).Encode(sums) // the client notices an error
	})
	return mux
}
