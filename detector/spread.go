package detector

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Small groups send the full member list in every message. Large groups gossip
// updates as rumors: piggybacked on other messages, and in dedicated messages
// while any rumor is active.
//
// A rumor reaches nearly all members. A member that has missed it is corrected
// when it sends stale information. Each member of a large group also sends its
// whole list to a random one after each round of probes, which takes one
// interval per member.
const (
	// whole is how many members a small group has at most.
	whole = 8
	// batch is how many rumors a message has at most.
	batch = 24
	// fanout is how many members are told at a time.
	fanout = 3
	// most is how many times a rumor is sent at most.
	most = 48
	// quiet marks members of whom there is no rumor.
	quiet = most
	// part is how many members a part of the table has that a newcomer is told.
	part = 200
	// meetings is how many members a newcomer asks for all they know.
	meetings = 3
	// reach is how many members are drawn at random before the table is searched.
	reach = 64
)

func (p *Prober) small() bool { return len(p.table) <= whole }

// rumors are the members of whom news are spread. Those that were sent least are
// sent next.
type rumors struct {
	// level has the members by how many times news of them were sent. An element
	// is void if entry.sent says otherwise.
	level [most][]machine.NodeID
	n     int // how many are not void
}

func (r *rumors) empty() bool { return r.n == 0 }

func (r *rumors) clone() rumors {
	c := *r
	for i := range c.level {
		c.level[i] = slices.Clone(c.level[i])
	}
	return c
}

func (r *rumors) appendTo(b []byte) []byte {
	if r.n == 0 {
		return append(b, 0)
	}
	b = binary.AppendUvarint(b, uint64(r.n))
	for i := range r.level {
		b = binary.AppendUvarint(b, uint64(len(r.level[i])))
		for _, id := range r.level[i] {
			b = binary.AppendUvarint(b, uint64(id))
		}
	}
	return b
}

// rumor begins to spread what is thought of a member. It returns false if that
// changes nothing.
func (p *Prober) rumor(id machine.NodeID, out *machine.Output) bool {
	if p.small() {
		return false
	}
	if p.rumors.n == 0 {
		out.SetTimer(SpreadTimer{})
	}
	at, _ := p.find(id)
	e := &p.table[at]
	if e.sent == 0 {
		return false // it was not sent yet
	}
	if e.sent == quiet {
		p.rumors.n++
	}
	e.sent = 0
	p.rumors.level[0] = append(p.rumors.level[0], id)
	return true
}

// enough returns how many times a rumor is sent: four times the decimal
// logarithm of the number of members.
func (p *Prober) enough() int { return min(4*(1+int(logarithm(len(p.table))/1000)), most-1) }

// news returns what a message to a member says. Sending it times over counts as
// that many times.
func (p *Prober) news(to machine.NodeID) []News { return p.newsFor(to, 1) }

func (p *Prober) newsFor(to machine.NodeID, times int) []News {
	if p.small() {
		news := make([]News, len(p.table))
		for i := range p.table {
			news[i].Member = p.table[i].member()
		}
		return news
	}
	news := make([]News, 0, 2+min(p.rumors.n, batch))
	news = append(news, News{Member: p.me().member()})
	if at, known := p.find(to); known && p.table[at].status != Alive {
		news = p.about(news, at)
	}
	return p.spreading(news, times)
}

// about appends what is thought of a member to news, once for each accuser.
func (p *Prober) about(news []News, at int) []News {
	m := p.table[at].member()
	if m.Status == Suspect {
		if at, is := p.suspicion(m.ID); is && p.suspicions[at].n > 0 {
			for _, by := range p.suspicions[at].accusers[:p.suspicions[at].n] {
				news = append(news, News{m, by})
			}
			return news
		}
	}
	return append(news, News{Member: m})
}

// spreading appends rumors to news.
func (p *Prober) spreading(news []News, times int) []News {
	r := &p.rumors
	if r.n == 0 {
		return news
	}
	enough, left := p.enough(), batch
	var ends [most]int // what is moved to a level now is not sent again
	for i := range r.level {
		ends[i] = len(r.level[i])
	}
	for i := 0; i < enough && left > 0; i++ {
		taken := 0
		for ; taken < ends[i] && left > 0; taken++ {
			id := r.level[i][taken]
			at, _ := p.find(id)
			e := &p.table[at]
			if int(e.sent) != i {
				continue
			}
			left--
			if id != p.id {
				news = p.about(news, at)
			}
			if e.sent = uint8(i + times); int(e.sent) >= enough {
				e.sent = quiet
				r.n--
				continue
			}
			r.level[e.sent] = append(r.level[e.sent], id)
		}
		r.level[i] = slices.Delete(r.level[i], 0, taken)
	}
	return news
}

// spread tells some members the rumors.
func (p *Prober) spread(now time.Duration, out *machine.Output) {
	out.Action = ActionSpread
	p.tell(now, out)
	if !p.rumors.empty() {
		out.SetTimer(SpreadTimer{})
	}
}

// tell tells all members of a small group, or some of a large one.
func (p *Prober) tell(now time.Duration, out *machine.Output) {
	to := p.pick(now, fanout, func(e *entry) bool { return e.id != p.id && e.status != Left && (e.status != Dead || p.small()) })
	if len(to) == 0 {
		return
	}
	m := Tell{p.newsFor(p.id, len(to))}
	for _, id := range to {
		p.send(id, m, out)
	}
}

// pick returns members: up to count of a large group, or all of a small one.
func (p *Prober) pick(now time.Duration, count int, wanted func(*entry) bool) []machine.NodeID {
	if p.small() {
		count = len(p.table)
	}
	picked := make([]machine.NodeID, 0, count)
	for i := uint64(0); i < reach && len(picked) < count; i++ {
		at := int(i)
		if p.small() {
			if at >= len(p.table) {
				break
			}
		} else {
			at = int(mixed(uint64(now)^uint64(p.id)<<32, i) % uint64(len(p.table)))
		}
		if e := &p.table[at]; wanted(e) && !slices.Contains(picked, e.id) {
			picked = append(picked, e.id)
		}
	}
	if p.small() {
		return picked
	}
	// Random draws miss the wanted members if most of the table has departed.
	first := int(mixed(uint64(now)^uint64(p.id)<<32, reach+1) % uint64(len(p.table)))
	for i := 0; i < len(p.table) && len(picked) < count; i++ {
		if e := &p.table[(first+i)%len(p.table)]; wanted(e) && !slices.Contains(picked, e.id) {
			picked = append(picked, e.id)
		}
	}
	return picked
}

// mixed returns the i-th of many numbers that look random. Members must choose
// differently, and one member differently each time. The time of the choice is
// random enough, and part of the input.
func mixed(seed, i uint64) uint64 {
	x := seed + (i+1)*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// after returns the next member to probe, in the order of their numbers. Each
// member begins after itself, so that different members are probed at a time,
// and each is probed once in a round (SWIM section 4.3).
func (p *Prober) after(cursor machine.NodeID) (machine.NodeID, bool) {
	at, known := p.find(cursor)
	if known {
		at++
	}
	for i := range p.table {
		e := &p.table[(at+i)%len(p.table)]
		if e.status <= Suspect && e.id != p.id {
			return e.id, true
		}
	}
	return 0, false
}

// In a large group, each dead member is called by some callers in an interval, on
// average, if all know of its death. But no member waits more than seldom
// intervals, on average, before it calls one: it may be the only one that takes
// somebody for dead.
const (
	callers = 3
	seldom  = 32
)

// lost returns dead members to call: all of a small group, and sometimes one of a
// large one.
func (p *Prober) lost(now time.Duration) []machine.NodeID {
	if p.dead == 0 {
		return nil
	}
	living := 0 // members that have left call nobody
	for i := range p.table {
		if p.table[i].status <= Suspect {
			living++
		}
	}
	once := uint64(min(max(living/(callers*p.dead), 1), seldom))
	if !p.small() && mixed(uint64(now)^uint64(p.id)<<32, reach)%once != 0 {
		return nil
	}
	return p.pick(now, 1, func(e *entry) bool { return e.status == Dead })
}

// meet asks another member for all that it knows, if this node has just joined a
// large group.
func (p *Prober) meet(now time.Duration, out *machine.Output) {
	if p.unmet == 0 {
		return
	}
	p.unmet--
	for _, id := range p.pick(now, 1, func(e *entry) bool { return e.status == Alive && e.id != p.id }) {
		p.send(id, Meet{[]News{{Member: p.me().member()}}}, out)
	}
}

// handleMeet tells a newcomer everything, in parts. Newcomers know nothing that
// others do not know.
func (p *Prober) handleMeet(now time.Duration, from machine.NodeID, m Meet, out *machine.Output) {
	if p.learn(now, m.News, out) {
		out.Action = ActionHandleMeet
	}
	if p.unmet > 0 || p.left {
		return
	}
	out.Action = ActionHandleMeet
	p.sendTable(from, out)
}

// repair sends one member of a large group the whole table. Otherwise two
// members that have missed the gossip about each other would never meet. It must
// be a push, because a member that knows few others takes the group for small.
func (p *Prober) repair(now time.Duration, out *machine.Output) {
	if p.small() {
		return
	}
	for _, id := range p.pick(now, 1, func(e *entry) bool { return e.status == Alive && e.id != p.id }) {
		p.sendTable(id, out)
	}
}

func (p *Prober) sendTable(to machine.NodeID, out *machine.Output) {
	for at := 0; at < len(p.table); at += part {
		news := make([]News, 0, part)
		for i := at; i < min(at+part, len(p.table)); i++ {
			news = p.about(news, i)
		}
		p.send(to, Tell{news}, out)
	}
}
