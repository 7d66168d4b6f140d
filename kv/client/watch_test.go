package client

import (
	"context"
	"errors"
	"iter"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// rejected is a node that its peers do not accept.
type rejected struct{ Node }

var errRejected = errors.New("no peer accepts this node")

func (rejected) Read(context.Context, func()) error { return errRejected }

func TestARejectedNodeServesNoWatch(t *testing.T) {
	s := NewService()
	s.Apply(1, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put("a", "from another cluster")}}}.Encode())
	next, stop := iter.Pull2(New(s.At(rejected{})).Watch(t.Context(), kv.Span{Key: "a"}, 1))
	defer stop()
	_, err, _ := next()
	require.ErrorIs(t, err, errRejected)
}
