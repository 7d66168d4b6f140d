//go:build extended

package released

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
)

// A loadRegister is a client's access to the one value that the load uses.
type loadRegister interface {
	// read returns "" before the first write.
	read(context.Context) (string, error)
	write(ctx context.Context, value string) (revision uint64, err error)
	// writes returns all values that were ever written, by revision.
	writes(context.Context) (map[uint64]string, error)
}

// An endpoint is an address and path of a program in testdata/programs. It is a
// client.Log for the program kv, and a loadRegister for the others.
type endpoint string

func (e endpoint) Do(ctx context.Context, command string) (string, error) {
	return e.post(ctx, "/do", command)
}

func (e endpoint) Query(ctx context.Context, query string) (string, error) {
	return e.post(ctx, "/query", query)
}

func (e endpoint) post(ctx context.Context, path, body string) (string, error) {
	response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, http.MethodPost, "http://"+string(e)+path, strings.NewReader(body))))
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	result, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, result)
	}
	return string(result), err
}

func (e endpoint) read(ctx context.Context) (string, error) { return e.post(ctx, "/read", "") }

func (e endpoint) write(ctx context.Context, value string) (uint64, error) {
	revision, err := e.post(ctx, "/write", value)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(revision, 10, 64)
}

func (e endpoint) writes(ctx context.Context) (values map[uint64]string, err error) {
	text, err := e.post(ctx, "/writes", "")
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(text), &values)
	return values, err
}

// kvRegister is a key of the kv service.
type kvRegister struct{ store *client.Store }

var loadKey = kv.Span{Key: "key"}

func (r kvRegister) read(ctx context.Context) (string, error) {
	a, err := r.store.Get(ctx, kv.Get(loadKey), 0)
	if err != nil || len(a.Results[0].Pairs) == 0 {
		return "", err
	}
	return a.Results[0].Pairs[0].Value, nil
}

func (r kvRegister) write(ctx context.Context, value string) (uint64, error) {
	a, err := r.store.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(loadKey.Key, value)}})
	return a.Revision, err
}

func (r kvRegister) writes(ctx context.Context) (map[uint64]string, error) {
	last, err := r.store.Get(ctx, kv.Get(loadKey), 0)
	if err != nil {
		return nil, err
	}
	values := map[uint64]string{}
	for change, err := range r.store.Watch(ctx, loadKey, 2) {
		if err != nil {
			return nil, err
		}
		if values[change.Revision] = change.Pairs[0].Value; change.Revision >= last.Revision {
			break
		}
	}
	return values, nil
}
