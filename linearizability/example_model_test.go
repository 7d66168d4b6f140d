package linearizability_test

import (
	"context"
	"fmt"
	"strconv"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// wallet is a model.Model. A withdrawal returns whether the money was there.
type wallet struct{}

// The codes of a wallet's actions.
const (
	codeDeposit = iota
	codeWithdraw
)

func (wallet) Name() string       { return "wallet" }
func (wallet) Init() model.State  { return funds(0) }
func (wallet) Shape() model.Shape { return model.Opaque }

func (wallet) Decode(op *history.Operation) (model.Action, error) {
	if op.Status == history.Fail {
		return model.Action{Op: model.Skip}, nil // it had no effect
	}
	a := model.Action{Op: model.Other, Known: op.Status == history.OK, A: op.Input, B: op.Output}
	switch op.F {
	case "deposit":
		a.Code = codeDeposit
	case "withdraw":
		a.Code = codeWithdraw
	default:
		return model.Action{}, fmt.Errorf("unknown function %q: expected deposit or withdraw", op.F)
	}
	return a, nil
}

// funds is the model.State of a wallet.
type funds int64

func (f funds) Step(a model.Action) (model.State, bool) {
	amount, _ := a.A.Int()
	if a.Code == codeDeposit {
		return f + funds(amount), true
	}
	enough := f >= funds(amount)
	if a.Known && a.B != history.Bool(enough) { // an unknown outcome allows any result
		return f, false
	}
	if enough {
		f -= funds(amount)
	}
	return f, true
}

func (f funds) AppendKey(b []byte) []byte { return strconv.AppendInt(b, int64(f), 10) }
func (f funds) String() string            { return strconv.FormatInt(int64(f), 10) }

func ExampleCheck_ownModel() {
	r := history.NewRecorder()
	a, b := r.Client(), r.Client()
	a.Invoke("deposit", history.Nil, history.Int(10))
	a.OK(history.Nil)
	a.Invoke("withdraw", history.Nil, history.Int(7))
	b.Invoke("withdraw", history.Nil, history.Int(7))
	a.OK(history.Bool(true))
	b.OK(history.Bool(true)) // the money is spent twice

	v, err := linearizability.Check(context.Background(), wallet{}, r.History(), linearizability.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(v.Outcome, v.Certified)
	// Output: invalid true
}
