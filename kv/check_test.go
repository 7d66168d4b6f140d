package kv_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
)

// paths returns each list of operations that conditions may choose.
func paths(ops []kv.Op) (all [][]kv.Op) {
	if len(ops) == 0 {
		return [][]kv.Op{nil}
	}
	if t := ops[0].Txn; t != nil {
		return append(paths(slices.Concat(t.Then, ops[1:])), paths(slices.Concat(t.Else, ops[1:]))...)
	}
	for _, rest := range paths(ops[1:]) {
		all = append(all, append(rest, ops[0]))
	}
	return all
}

func TestATransactionIsRefusedIfSomePathChangesAKeyTwice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &reference{revision: 1}
		ops := []kv.Op{kv.Nested(*drawTxn(t, m)), drawOp(t, m)}
		twice := false
		for _, path := range paths(ops) {
			for i, a := range path {
				for j, b := range path {
					twice = twice || i != j && a.Kind == kv.KindPut && b.Kind != kv.KindGet && includes(b.Span, a.Key)
				}
			}
		}
		require.Equal(t, twice, errors.Is(kv.Command{Do: &kv.Txn{Then: ops}}.Check(), kv.ErrTwice))
	})
}

func TestNestingIsBounded(t *testing.T) {
	var deep kv.Txn
	for range kv.MaxDepth {
		deep = kv.Txn{Else: []kv.Op{kv.Nested(deep)}}
	}
	_, err := kv.DecodeCommand(kv.Command{Do: &deep}.Encode())
	require.NoError(t, err)
	half := kv.Nested(kv.Txn{Then: slices.Repeat([]kv.Op{kv.Get(kv.Span{Key: "a"})}, kv.MaxOps/2+1)})
	for want, ops := range map[string][]kv.Op{"more than 128 deep": {kv.Nested(deep)}, "65538 conditions or operations": {half, half}} {
		c := kv.Command{Do: &kv.Txn{Then: ops}}
		require.ErrorContains(t, c.Check(), want)
		_, err := kv.DecodeCommand(c.Encode())
		require.ErrorContains(t, err, want)
	}
	require.ErrorContains(t, kv.Command{Do: &kv.Txn{Then: []kv.Op{{Kind: kv.KindTxn}}}}.Check(), "must set Op.Txn")
}

// A small command must not make every node build a huge answer, in every replay.
func TestAnswersAreBounded(t *testing.T) {
	s, large := kv.NewState(), strings.Repeat("x", kv.MaxAnswer/64)
	require.NoError(t, put(s, "a", ""))
	require.NoError(t, put(s, "b", large))
	first := kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Limit: 1}
	for i, c := range []struct {
		before, read kv.Op
		want         error
	}{
		{first, first, nil},
		{first, kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Without: kv.WithoutValues}, nil},
		{kv.Put("c", ""), kv.Get(kv.Span{Key: "b"}), kv.ErrTooLarge},
		{kv.Put("c", large), kv.Get(kv.Span{Key: "c"}), kv.ErrTooLarge},
		{kv.Put("c", large), kv.Get(kv.Prefix("c")), kv.ErrTooLarge},
		{kv.Delete(kv.Span{Key: "a"}), first, kv.ErrTooLarge},
	} {
		txn := &kv.Txn{Then: append([]kv.Op{c.before}, slices.Repeat([]kv.Op{c.read}, 64)...)}
		require.Equal(t, c.want, decoded(t, s.Apply(1, kv.Command{Do: txn}.Encode())).Err(), "case %d", i)
		require.EqualValues(t, 3, s.Revision())
	}
}

func TestTheErrorForNestingIsShort(t *testing.T) {
	txn := &kv.Txn{}
	for range kv.MaxDepth + 1 {
		txn = &kv.Txn{Then: []kv.Op{{Kind: kv.KindTxn, Txn: txn}}}
	}
	err := kv.Command{Do: txn}.Check()
	require.ErrorContains(t, err, "operation 1: transactions are nested more than 128 deep")
	require.Less(t, len(err.Error()), 100)
}
