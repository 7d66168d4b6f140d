package model_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format/edn"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

func parse(t *testing.T, text string) history.Value {
	v, err := edn.Decode([]byte(text))
	require.NoError(t, err)
	return v
}

func TestBankDecodes(t *testing.T) {
	for _, test := range []struct{ f, input, output, want string }{
		{"transfer", `{:from 0 :to 1 :amount 5}`, `nil`, "transfer 5 from 0 to 1"},
		{"pay", `{"from" "0" "to" :b "amount" 5.0 "memo" "rent"}`, `true`, `transfer 5 from 0 to "b"`},
		{"transfer", `["007" "a" 5]`, `nil`, `transfer 5 from "007" to "a"`},
		{"transfer", `[0 1 5]`, `false`, "nothing"},
		{"credit", `{:account 1 :amount 5}`, `nil`, "deposit 5 to 1"},
		{"withdraw", `[1 5]`, `nil`, "withdraw 5 from 1"},
		{"read", `nil`, `{"0" 3 "1" 4}`, "read -> {0 3, 1 4}"},
		{"read", `nil`, `[3 4]`, "read -> {0 3, 1 4}"},
		{"read", `[3 4]`, `[3 4]`, "read -> {0 3, 1 4}"},
		{"read", `[:b :a]`, `[3 4]`, `read -> {"a" 4, "b" 3}`},
		{"balance", `"a"`, `3`, `read -> {"a" 3}`},
		{"read", `nil`, `{0 -3}`, "read -> {0 -3}, with an overdraft of account 0"},
		{"read", `nil`, `{0 nil}`, "read -> {0 nil}, with no balance in account 0"},
	} {
		m := newModel(t, "bank")
		a, err := m.Decode(new(ok(test.f, parse(t, test.input), parse(t, test.output))))
		require.NoError(t, err, test)
		require.Equal(t, test.want, model.Describe(m, a))
	}
}

func TestBankRefuses(t *testing.T) {
	for _, test := range []struct{ f, input, output, want string }{
		{"transfer", `nil`, `nil`, "transfer takes {:from A :to B :amount N} or [A B N], got nil"},
		{"transfer", `{:from 0 :amount 5}`, `nil`, "transfer takes"},
		{"transfer", `[0 1]`, `nil`, "transfer takes"},
		{"transfer", `[0 1 2.5]`, `nil`, "transfer of 2.5: expected an integer of 64 bits (log fractions in the smallest unit, such as cents)"},
		{"deposit", `5`, `nil`, "deposit takes {:account A :amount N} or [A N], got 5"},
		{"read", `nil`, `1000`, "read returned 1000: expected the balances by account"},
		{"read", `nil`, `nil`, "read returned nil: expected the balances by account"},
		{"read", `nil`, `{0 "x"}`, `account 0 has "x": expected an integer`},
		{"read", `nil`, `{0 1 "0" 2}`, "expected a different name for each account"},
		{"read", `[0 1]`, `[5]`, "expected one balance for each of the accounts [0 1]"},
	} {
		_, err := newModel(t, "bank").Decode(new(ok(test.f, parse(t, test.input), parse(t, test.output))))
		require.ErrorContains(t, err, test.want)
	}
	for init, want := range map[string]string{`"x"`: "expected the balances by account", `{0 nil}`: "account 0 has no balance"} {
		_, err := model.New("bank", model.Options{HasInit: true, Init: parse(t, init)})
		require.ErrorContains(t, err, want)
	}
	_, err := model.New("counter", model.Options{NegativeBalances: true})
	require.ErrorContains(t, err, "it has no balances")
}

func TestBankStarts(t *testing.T) {
	for _, test := range []struct {
		init, asked, result string
		negative, want      bool
	}{
		{init: `{:a 10 :b 0}`, asked: `nil`, result: `{:a 7 :b 3}`, want: true},
		{init: `10`, asked: `nil`, result: `{:a 7 :b 13 :c 10}`, want: true},
		{init: `10`, asked: `nil`, result: `{:a 10 :b 10}`},
		{init: `10`, asked: `nil`, result: `{:a 7}`},
		{init: `10`, asked: `[:a]`, result: `{:a 7}`, want: true},
		{init: `{:a 10 :c 1}`, asked: `nil`, result: `{:a 7 :b 3}`},
		{init: `0`, asked: `nil`, result: `{:a -3 :b 3}`},
		{init: `0`, asked: `nil`, result: `{:a -3 :b 3}`, negative: true, want: true},
	} {
		m, err := model.New("bank", model.Options{HasInit: true, Init: parse(t, test.init), NegativeBalances: test.negative})
		require.NoError(t, err)
		steps := run(t, m, ok("transfer", parse(t, `[:a :b 3]`), nilValue), ok("read", parse(t, test.asked), parse(t, test.result)))
		require.Equal(t, test.want, steps == 2, "%+v", test)
	}
}
