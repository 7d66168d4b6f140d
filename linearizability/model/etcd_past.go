package model

import "github.com/tenet-go/tenet/linearizability/history"

// etcdPast holds the reads of old revisions in a history. A state that kept all
// its old revisions would differ from every state with another past, and a
// search could never merge two orders. Instead, a state that reaches a revision
// evaluates the reads of that revision, and remembers those that are wrong.
type etcdPast struct {
	numbers map[etcdExchange]history.Value
	reads   map[int64][]etcdExchange // by the revision that they read
}

// etcdExchange is a request and its response, which is nil if the outcome is
// unknown. The model parses each value once, so equal actions have equal
// exchanges.
type etcdExchange struct {
	request  *etcdRequest
	response *etcdResponse
}

func (m *etcd) exchange(a Action) (x etcdExchange, err error) {
	if x.request, err = m.request(a); err == nil && a.Known {
		x.response, err = m.response(a)
	}
	return x, err
}

// answered reports whether the client received the results.
func (x etcdExchange) answered() bool {
	return x.response != nil && !x.response.persisted && x.response.clientError == ""
}

// readsPast reports whether x has the results of a read at an old revision.
func (x etcdExchange) readsPast() bool {
	return x.answered() && x.request.verb == etcdRange && x.request.revision != 0 && x.request.revision != x.response.revision
}

// withPast returns a model that also checks the results that h has read at old
// revisions, from the initial revision on.
func (m *etcd) withPast(h *history.History) *etcd {
	past := etcdPast{map[etcdExchange]history.Value{}, map[int64][]etcdExchange{}}
	first := m.initial().revision
	for i := range h.Operations {
		a, err := m.Decode(&h.Operations[i])
		if err != nil || a.Op != Other {
			continue
		}
		x, err := m.exchange(a)
		if _, listed := past.numbers[x]; err == nil && !listed && x.readsPast() && x.request.revision >= first {
			past.numbers[x] = history.Int(int64(len(past.numbers)))
			past.reads[x.request.revision] = append(past.reads[x.request.revision], x)
		}
	}
	if len(past.numbers) == 0 {
		return m
	}
	return &etcd{start: m.start, past: past, etcdParser: m.etcdParser}
}

// evaluatePast completes a new state that has just reached its revision.
func (s *etcdState) evaluatePast() {
	for _, x := range s.model.past.reads[s.revision] {
		expected := etcdResponse{revision: noRevision, results: []etcdResult{s.get(x.request.span)}}
		if !expected.matches(x.response) {
			s.misread = s.misread.with(s.model.past.numbers[x], struct{}{})
		}
	}
}

// refutes reports whether x has read something else than an old revision held.
func (s *etcdState) refutes(x etcdExchange) bool {
	_, wrong := s.misread.get(s.model.past.numbers[x])
	return wrong
}
