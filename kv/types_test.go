package kv_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/kv"
)

type account struct {
	Owner   string
	Balance int
}

var storedAccount = account{Owner: "Ann", Balance: 5}

// strictAccount lacks a field, and refuses values that have it.
type strictAccount struct{ Balance int }

func (a *strictAccount) UnmarshalJSON(text []byte) error {
	type plain strictAccount
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode((*plain)(a))
}

func keep[T any](value T) (T, error) { return value, nil }

// useAs reads and updates the key "a" as a T, in each way that a level has.
func useAs[T any](ctx context.Context, store mixed, c kv.Consistency) []error {
	m := kv.In[T](store, "", c).LastWriteWins()
	_, get := m.Get(ctx, "a")
	_, _, all := m.All(ctx)
	_, update := m.Update(ctx, "a", keep)
	if c != kv.Strong {
		return []error{get, all, update}
	}
	ref := m.Ref("a")
	_, refGet := ref.Get(ctx, store)
	inTxn := store.run(ctx, func(txn *kv.Txn) error {
		_, err := ref.Update(ctx, txn, keep)
		return err
	})
	var watch error
	for _, watch = range m.Watch(ctx, 1) {
		break
	}
	return []error{get, all, update, refGet, inTxn, watch}
}

func TestChangedTypes(t *testing.T) {
	type (
		added struct {
			account
			Mail string `json:",omitempty"`
		}
		removed struct{ Balance int }
		renamed struct {
			Name    string
			Balance int
		}
		retyped struct{ Owner, Balance string }
		widened struct {
			Owner   string
			Balance big.Int
		}
	)
	for name, c := range map[string]struct {
		use     func(context.Context, mixed, kv.Consistency) []error
		failure string
	}{
		"added":   {use: useAs[added]},
		"widened": {use: useAs[widened]},
		"retyped": {use: useAs[retyped], failure: "Balance"},
		"strict":  {use: useAs[strictAccount], failure: `unknown field "Owner"`},
		"removed": {use: useAs[removed]},
		"renamed": {use: useAs[renamed]},
	} {
		t.Run(name, func(t *testing.T) {
			store, ctx := newMixed(), t.Context()
			for _, level := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
				old := kv.In[account](store, "", level)
				_, err := old.Put(ctx, "a", storedAccount)
				require.NoError(t, err)
				for _, err := range c.use(ctx, store, level) {
					if c.failure == "" {
						require.NoError(t, err)
					} else {
						require.ErrorContains(t, err, c.failure)
					}
				}
				e, err := old.Get(ctx, "a")
				require.NoError(t, err)
				require.Equal(t, storedAccount, e.Value)
			}
		})
	}
}

func TestUpdateKeepsTheLease(t *testing.T) {
	store, ctx := alone{kv.NewState()}, t.Context()
	store.State.Apply(0, kv.Command{Do: kv.Grant{Lease: 7, TTL: 100}}.Encode())
	numbers := kv.In[int](store, "")
	lease := func() uint64 { return store.State.Get(kv.Get(kv.Span{Key: "a"})).Results[0].Pairs[0].Lease }
	_, err := numbers.WithLease(7).Put(ctx, "a", 1)
	require.NoError(t, err)

	_, err = numbers.Update(ctx, "a", keep)
	require.NoError(t, err)
	require.EqualValues(t, 7, lease())

	require.NoError(t, store.run(ctx, func(txn *kv.Txn) error {
		_, first := numbers.In(txn).Update(ctx, "a", keep)
		_, second := numbers.In(txn).Update(ctx, "a", keep)
		return errors.Join(first, second)
	}))
	require.EqualValues(t, 7, lease())

	_, err = numbers.Put(ctx, "a", 2)
	require.NoError(t, err)
	require.Zero(t, lease())
}

// displayed has a MarshalJSON that nothing decodes.
type displayed struct{ Secret string }

func (*displayed) MarshalJSON() ([]byte, error) { return []byte(`"hidden"`), nil }

func TestAMarshalerWithoutACounterpartStaysUnused(t *testing.T) {
	text, err := kv.JSON[displayed]{}.Encode(displayed{Secret: "x"})
	require.NoError(t, err)
	require.JSONEq(t, `{"Secret":"x"}`, text)
}

type faultyCodec struct{ *faulty.Fault }

func (c faultyCodec) Encode(s string) (string, error) {
	c.In("Encode")
	return s, nil
}

func (c faultyCodec) Decode(s string) (string, error) {
	c.In("Decode")
	return s, nil
}

func TestPanicsInAMapAreTheCallers(t *testing.T) {
	for _, name := range []string{"Encode", "Decode", "merge", "change"} {
		var fault faulty.Fault
		store, ctx := newMixed(), t.Context()
		for _, sibling := range []string{"a", "b"} {
			require.NoError(t, store.Weak(kv.Eventual).Write(ctx, kv.Write{Key: "k", Value: sibling, Context: "\x00"}))
		}
		m := kv.InWith[string](store, "", faultyCodec{&fault}, kv.Eventual).Merging(func(older, newer string) string {
			fault.In("merge")
			return older + newer
		})
		change := func(s string) (string, error) {
			fault.In("change")
			return s + "!", nil
		}
		fault.Panic(name)
		require.PanicsWithValue(t, faulty.Value, func() { _, _ = m.Update(ctx, "k", change) }, name)
		fault.Repair()
		e, err := m.Update(ctx, "k", change)
		require.NoError(t, err)
		require.Equal(t, "ab!", e.Value)
	}
}
