//go:build extended

package released

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// rootUser administers tenet-kv through the HTTP gateways of its client ports.
type rootUser struct{ *processes }

type object = map[string]any

// post logs in at a server, and makes one request there. response may be nil.
func (r rootUser) post(ctx context.Context, server machine.NodeID, path string, request, response any) error {
	var login struct{ Token string }
	if err := r.postWith(ctx, server, "/v3/auth/authenticate", "", object{"name": "root", "password": "secret"}, &login); err != nil {
		return err
	}
	return r.postWith(ctx, server, path, login.Token, request, response)
}

func (r rootUser) postWith(ctx context.Context, server machine.NodeID, path, token string, request, response any) error {
	call := must(http.NewRequestWithContext(ctx, http.MethodPost, "http://"+r.endpoints[server]+path, bytes.NewReader(must(json.Marshal(request)))))
	call.Close = true // the server may be restarted before the next request
	if token != "" {
		call.Header.Set("Authorization", token)
	}
	result, err := http.DefaultClient.Do(call)
	if err != nil {
		return err
	}
	defer func() { _ = result.Body.Close() }() // it was only read
	body, err := io.ReadAll(result.Body)
	if err != nil || result.StatusCode != http.StatusOK {
		return errors.Join(err, fmt.Errorf("%s: %s: %s", path, result.Status, body))
	}
	if response == nil {
		return nil
	}
	return json.Unmarshal(body, response)
}

// Transfer is "etcdctl move-leader".
func (r rootUser) Transfer(ctx context.Context, to machine.NodeID) error {
	var leader, target machine.NodeID
	for server := range r.running {
		s := r.status(server)
		if s.Leader == s.ID {
			leader = server
		}
		if s.ID == to {
			target = server
		}
	}
	if leader == 0 {
		return errors.New("no server leads")
	}
	var status struct {
		Header struct {
			MemberID string `json:"member_id"`
		}
	}
	if err := r.post(ctx, target, "/v3/maintenance/status", object{}, &status); err != nil {
		return err
	}
	return r.post(ctx, leader, "/v3/maintenance/transfer-leadership", object{"targetID": status.Header.MemberID}, nil)
}

// Do sends the padding in a transaction whose condition is false.
func (r rootUser) Do(ctx context.Context, padding string) (_ string, err error) {
	key := []byte("padding")
	transaction := object{
		"compare": []object{{"key": key, "target": "VERSION", "result": "GREATER", "version": 0}},
		"success": []object{{"request_put": object{"key": key, "value": []byte(padding)}}},
	}
	for server := range r.running {
		if err = r.post(ctx, server, "/v3/kv/txn", transaction, nil); err == nil {
			break
		}
	}
	return "", err
}

func (r rootUser) finalize() {
	require.ErrorContains(r, replicated.Finalize(r.Context(), r.peers[1], r.clientConfig()), "use the client port")
	r.await("the finalization", func(ctx context.Context) error { return r.post(ctx, 1, "/tenet/finalize", object{}, nil) })
	require.Empty(r, r.status(1).FinalizationDue)
	r.await("progress after the finalization", r.load.progress)
}
