package model

import (
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file lets a check try other initial values. Package internal/account
// documents the methods, in its interface "valued".

func (m *register) UsualInit() (history.Value, bool) { return m.init, m.hasInit }

func (m *kv) UsualInit() (history.Value, bool) { return m.init, m.hasInit }

func (m *multiRegister) UsualInit() (history.Value, bool) { return m.init, m.hasInit }

func (m counter) UsualInit() (history.Value, bool) { return history.Int(m.init), m.hasInit }

func (m *sumCounter) UsualInit() (history.Value, bool) { return m.plain.UsualInit() }

func (m *register) WithInit(v history.Value) Model {
	return &register{name: m.name, init: v, hasInit: true, readings: m.readings, verbs: m.verbs, expects: m.expects}
}

func (m *kv) WithInit(v history.Value) Model {
	return newKV(Options{Init: v, HasInit: true, ObserveFailedCAS: m.observe, NilReadsUnknown: m.skipsNil})
}

func (m *multiRegister) WithInit(v history.Value) Model {
	return &multiRegister{init: v, hasInit: true, readings: m.readings}
}

func (counter) WithInit(v history.Value) Model { return newCounter(Options{Init: v, HasInit: true}) }

func (m *sumCounter) WithInit(v history.Value) Model { return WithSums(m.plain.WithInit(v), m.sums) }
