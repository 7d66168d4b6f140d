package kv

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// paths returns each list of operations that conditions may choose.
func paths(ops []Op) (all [][]Op) {
	if len(ops) == 0 {
		return [][]Op{nil}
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
		ops := []Op{Nested(*drawTxn(t, m)), drawOp(t, m)}
		twice := false
		for _, path := range paths(ops) {
			for i, a := range path {
				for j, b := range path {
					twice = twice || i != j && a.Kind == KindPut && b.Kind != KindGet && includes(b.Span, a.Key)
				}
			}
		}
		require.Equal(t, twice, errors.Is(Command{Do: &Txn{Then: ops}}.Check(), ErrTwice))
	})
}

func TestNestingIsBounded(t *testing.T) {
	var deep Txn
	for range MaxDepth {
		deep = Txn{Else: []Op{Nested(deep)}}
	}
	_, err := DecodeCommand(Command{Do: &deep}.Encode())
	require.NoError(t, err)
	half := Nested(Txn{Then: slices.Repeat([]Op{Get(Span{Key: "a"})}, MaxOps/2+1)})
	for want, ops := range map[string][]Op{"more than 128 deep": {Nested(deep)}, "65538 conditions or operations": {half, half}} {
		c := Command{Do: &Txn{Then: ops}}
		require.ErrorContains(t, c.Check(), want)
		_, err := DecodeCommand(c.Encode())
		require.ErrorContains(t, err, want)
	}
	require.ErrorContains(t, Command{Do: &Txn{Then: []Op{{Kind: KindTxn}}}}.Check(), "must set Op.Txn")
}

// A small command must not make every node build a huge answer, in every replay.
func TestAnswersAreBounded(t *testing.T) {
	s, large := NewState(), strings.Repeat("x", MaxAnswer/64)
	require.NoError(t, put(s, "a", ""))
	require.NoError(t, put(s, "b", large))
	first := Op{Kind: KindGet, Span: Prefix(""), Limit: 1}
	for i, c := range []struct {
		before, read Op
		want         error
	}{
		{first, first, nil},
		{first, Op{Kind: KindGet, Span: Prefix(""), Without: WithoutValues}, nil},
		{Put("c", ""), Get(Span{Key: "b"}), ErrTooLarge},
		{Put("c", large), Get(Span{Key: "c"}), ErrTooLarge},
		{Put("c", large), Get(Prefix("c")), ErrTooLarge},
		{Delete(Span{Key: "a"}), first, ErrTooLarge},
	} {
		txn := &Txn{Then: append([]Op{c.before}, slices.Repeat([]Op{c.read}, 64)...)}
		require.Equal(t, c.want, decoded(t, s.Apply(1, Command{Do: txn}.Encode())).Err(), "case %d", i)
		require.EqualValues(t, 3, s.Revision())
	}
}
