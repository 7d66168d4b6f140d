package steps

import (
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/feedback"
)

// This file has the steps of clients.

// maxAttempts is how many requests a step tries if nodes refuse them.
const maxAttempts = 4

func (r *run) serve(s Step) {
	r.request(s)
	r.settle(s)
}

// load serves up to 16 requests while the clocks advance and no timer fires, so that
// a sequence such as begin, enlist, commit gets far. It stops within the last one.
func (r *run) load(s Step) {
	for i := range 1 + s.Variant {
		r.drain()
		r.tickAll()
		operands := int(feedback.Combine(uint64(s.Node), uint64(r.events+i)) % (Nodes * Variants))
		r.request(Step{Node: operands / Variants, Variant: operands % Variants})
	}
	r.advance(Step{Variant: s.Node})
}

// request goes to the leader, which it elects if there is none. In a protocol without
// elections, it goes to any node.
func (r *run) request(s Step) {
	if r.target.Leads == nil {
		r.ask(r.world().Ghost.Offers(), s)
		return
	}
	if !r.leads(r.node(r.leader)) {
		r.campaign(r.place(s.Node))
	}
	r.ask(r.offersAt(r.leader), s)
}

func (r *run) requestAt(s Step) { r.ask(r.offersAt(r.place(s.Node)), s) }

func (r *run) offersAt(place int) (offers []explore.Offer) {
	for _, o := range r.world().Ghost.Offers() {
		if o.Node == r.system.Nodes[place] {
			offers = append(offers, o)
		}
	}
	return offers
}

// ask makes one of the requests. It selects the type of the operation first, so that
// a type with many offers does not crowd out the others.
func (r *run) ask(offers []explore.Offer, s Step) {
	groups := byType(offers)
	for attempt := range min(maxAttempts, len(offers)) {
		group := groups[(s.Variant+attempt)%len(groups)]
		o := group[(s.Node+Nodes*(s.Variant/len(groups))+attempt)%len(group)]
		place := r.system.Place(o.Node)
		if place >= 0 && r.do(place, explore.Event{Kind: explore.Ask, Request: o.Request}) != nil {
			return
		}
	}
}

// byType groups offers by the Go types of their operations.
func byType(offers []explore.Offer) (groups [][]explore.Offer) {
	var types []reflect.Type
	for _, o := range offers {
		t := reflect.TypeOf(o.Request.Op)
		if i := slices.Index(types, t); i >= 0 {
			groups[i] = append(groups[i], o)
		} else {
			types, groups = append(types, t), append(groups, []explore.Offer{o})
		}
	}
	return groups
}
