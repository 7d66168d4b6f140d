package named

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
)

func TestTableIsAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s storage
		model := map[Key]packed{}
		for i, n := range rapid.SliceOfN(rapid.Int64Range(0, 80), 100, 200).Draw(t, "steps") {
			e := entry{Key: Key{Name: fmt.Sprint(n), Expires: n % 5}, folded: uint64(i)}
			if got := s.counters.get(e.Key); got != model[e.Key] {
				t.Fatalf("%v is %q, expected %q", e.Key, got, model[e.Key])
			}
			model[e.Key] = e.pack()
			if s.counters.put(e.pack()); i%30 == 29 {
				s.counters.expire(e.Expires)
				maps.DeleteFunc(model, func(k Key, _ packed) bool { return k.expiredAt(e.Expires) })
			}
		}
		all, _ := s.counters.after(0, math.MaxInt)
		require.Equal(t, slices.Sorted(maps.Values(model)), slices.Sorted(slices.Values(all)))
		var summary storage
		(&world{t: t}).write(&summary, s.Records())
		require.Equal(t, s.AppendTo(nil), summary.AppendTo(nil))
	})
}

// history is a run in which all nodes crash, and messages are lost, duplicated
// and reordered. The victim also gets earlier copies of its disk, and may be evicted.
type history struct {
	*world
	victim machine.NodeID
	copies []machine.Durable
	late   []letter
	// increments has the requests that add 4^i to views, and trades the amounts of
	// those on stock.
	increments []int
	trades     map[int]int64
	// kept has the increments that a disk other than the victim's has had.
	kept int64
}

func (h *history) act(r *rand.Rand) {
	id := machine.NodeID(1 + r.IntN(len(h.nodes)))
	p := h.node(id)
	switch choice := r.IntN(40); {
	case choice < 4 && len(h.increments) < 27:
		h.increments = append(h.increments, h.request(id, Call{Key: views, Amount: 1 << (2 * len(h.increments))}))
	case choice < 10:
		amount := r.Int64N(20) - 12
		h.trades[h.request(id, Call{Key: stock, Amount: amount})] = amount
	case choice == 10:
		h.write(p.disk, p.writing.Records[:r.IntN(len(p.writing.Records)+1)])
		h.restart(id, p.disk)
	case choice < 13:
		h.copies = append(h.copies, h.node(h.victim).disk.Clone())
	case choice == 13:
		h.copies = append(h.copies, h.node(h.victim).disk)
		h.restart(h.victim, h.copies[max(len(h.copies)-1-r.IntN(3), 0)].Clone())
	case choice == 14:
		h.request(id, []Member{{ID: 4, Status: Joining}, {ID: h.victim, Status: Leaving}, {ID: h.victim, Status: Evicted}}[r.IntN(5)%3])
	case choice < 19:
		p.isolated = r.IntN(4) == 0
	case choice < 23 && len(h.network) > 0:
		i := r.IntN(len(h.network))
		h.late = append(h.late, h.network[i])
		h.network = slices.Delete(h.network, i, i+1)
	case choice < 25 && len(h.late) > 0:
		h.deliver(h.late[r.IntN(len(h.late))])
	case choice < 28:
		p.spreading.age = spreadTicks // so that rights spread during the faults
		h.tick()
	case choice < 30:
		h.sync(id)
	default:
		for range 1 + r.IntN(4) {
			h.round()
		}
	}
}

func (h *history) refused(request int) bool {
	return h.results[request] != nil && errors.Is(h.results[request].Err, machine.ErrNotApplied)
}

// bounds returns those of the true stock.
func (h *history) bounds() (least, most int64) {
	for request, amount := range h.trades {
		if result := h.results[request]; result != nil && result.Err == nil {
			least, most = least+amount, most+amount
		} else if !h.refused(request) {
			least, most = least+min(amount, 0), most+max(amount, 0)
		}
	}
	return least, most
}

func (h *history) check(t *rapid.T) {
	var allowed int64
	for i, request := range h.increments {
		if !h.refused(request) {
			allowed |= 1 << (2 * i)
		}
	}
	_, most := h.bounds()
	for _, p := range h.nodes {
		if p.value(views)&^allowed != 0 || p.value(stock) < 0 || most < 0 {
			t.Fatalf("node %d has the views %b of %b, and the stock %d of at most %d", p.self.node, p.value(views), allowed, p.value(stock), most)
		}
		if p.self.node != h.victim && p.writing.Seq == 0 && p.Ready() == nil {
			h.kept |= p.value(views)
		}
	}
}

func TestFaultsLoseNothingAndOversellNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := &history{world: newWorld(t, 3), victim: machine.NodeID(rapid.IntRange(1, 2).Draw(t, "victim")), trades: map[int]int64{}}
		r := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), rapid.Uint64().Draw(t, "seed")))
		for range rapid.IntRange(60, 250).Draw(t, "steps") {
			h.act(r)
			h.check(t)
		}
		for _, p := range h.nodes {
			p.isolated = false
		}
		h.run(maxSilence + 2)
		if h.victim == 1 && h.node(1).stale && h.node(4).stale && len(h.node(3).Members()) == 4 {
			// Half of the members are gone, with the lowest ID among them. Only new members would help.
			require.ErrorIs(t, h.change(3, h.victim, Evicted), ErrUnreachable)
			h.check(t)
			return
		}
		for _, id := range []machine.NodeID{h.victim, 4} { // only a lost disk of the victim may know of node 4
			if h.node(id).stale && h.node(3).Status(id) != Unlisted {
				require.NoError(t, h.change(3, id, Evicted))
			}
		}
		h.run(2)
		h.check(t)
		left := h.node(3).value(stock)
		for id := range h.node(3).Members() {
			require.True(t, h.node(id).Settled(), "node %d", id)
			require.Equal(t, h.kept, h.node(id).value(views), "node %d", id)
			require.Equal(t, left, h.node(id).value(stock), "node %d", id)
		}
		least, most := h.bounds()
		require.True(t, least <= left && left <= most, "%d in stock, expected %d to %d", left, least, most)
		if len(h.node(3).Forfeited()) == 0 {
			require.NoError(t, h.add(3, stock, -left))
		}
	})
}
