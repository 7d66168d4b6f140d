package kv_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// everyKeyBut is a Reader in which all keys exist but one.
type everyKeyBut string

func (missing everyKeyBut) Read(ctx context.Context, s kv.Span) ([]kv.Pair, error) {
	if s.Key == string(missing) {
		return nil, nil
	}
	return []kv.Pair{{Key: s.Key, Value: "stored", Version: 7}}, ctx.Err()
}

func TestReadKeysSeesOwnWritesAndKeepsTheOrder(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	txn := kv.Begin(everyKeyBut("missing"))
	require.NoError(t, txn.Put("put", "own"))
	require.NoError(t, txn.Delete("deleted"))
	pairs, err := txn.ReadKeys(ctx, "z", "put", "missing", "deleted", "z")
	require.NoError(t, err)
	z := kv.Pair{Key: "z", Value: "stored", Version: 7}
	own := kv.Pair{Key: "put", Value: "own", CreateRevision: kv.Pending, ModRevision: kv.Pending, Version: 1}
	require.Equal(t, []kv.Pair{z, own, {Key: "missing"}, {Key: "deleted"}, z}, pairs)

	_, err = txn.ReadKeys(ctx, "z", "")
	require.ErrorContains(t, err, "empty")
	cancel()
	_, err = txn.ReadKeys(ctx, "z")
	require.ErrorIs(t, err, context.Canceled)
	_, err = new(kv.Txn).ReadKeys(ctx, "z")
	require.ErrorIs(t, err, kv.ErrNotRunning)
}
