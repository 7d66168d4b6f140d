package kv

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// everyKeyBut is a Reader in which all keys exist but one.
type everyKeyBut string

func (missing everyKeyBut) Read(ctx context.Context, s Span) ([]Pair, error) {
	if s.Key == string(missing) {
		return nil, nil
	}
	return []Pair{{Key: s.Key, Value: "stored", Version: 7}}, ctx.Err()
}

func TestReadKeysSeesOwnWritesAndKeepsTheOrder(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	txn := Begin(everyKeyBut("missing"))
	require.NoError(t, txn.Put("put", "own"))
	require.NoError(t, txn.Delete("deleted"))
	pairs, err := txn.ReadKeys(ctx, "z", "put", "missing", "deleted", "z")
	require.NoError(t, err)
	z := Pair{Key: "z", Value: "stored", Version: 7}
	own := Pair{Key: "put", Value: "own", CreateRevision: Pending, ModRevision: Pending, Version: 1}
	require.Equal(t, []Pair{z, own, {Key: "missing"}, {Key: "deleted"}, z}, pairs)

	_, err = txn.ReadKeys(ctx, "z", "")
	require.ErrorContains(t, err, "empty")
	cancel()
	_, err = txn.ReadKeys(ctx, "z")
	require.ErrorIs(t, err, context.Canceled)
	_, err = new(Txn).ReadKeys(ctx, "z")
	require.ErrorIs(t, err, ErrNotRunning)
}
