//go:build extended

package mesh

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// specTick is the time that the action Tick of Gossip.tla stands for. It does not
// follow the constants of the code, so that a change of those fails the comparison.
const specTick = 5 * time.Second

// watchedName is the name of all processes that the observer watches.
const watchedName = "watched"

// specSystem is the system of Gossip.tla, made of real nodes. Its exported methods
// are the spec's actions. Each packet that they do not deliver is lost.
type specSystem struct {
	protocol *detector.Protocol
	now      time.Duration // of the observer; the other clocks stand still
	observer *Node
	witness  *Node // another member, from which the observer gets its gossip
	// watched has the processes that have started. The spec's ID i is watched[i-1].
	watched []*watched
	ids     int // how many there can be
	running int
}

// watched is a process, with the packets of its last handshake with the observer.
type watched struct {
	*Node
	request  []byte // from the observer: a hello or a challenge
	response []byte // to the observer: a welcome or an intro
}

func newSpecSystem(protocol *detector.Protocol, ids int) (*specSystem, error) {
	s := &specSystem{protocol: protocol, ids: ids}
	s.observer = s.newNode("observer", "observer")
	s.witness = s.newNode("witness", "witness")
	welcome, err := s.shakeHands(s.witness, greetingFrom(s.observer, s.witness))
	if err != nil {
		return nil, err
	}
	return s, s.toObserver(s.witness, welcome)
}

func (s *specSystem) newNode(name, addr string) *Node {
	c := Config{Self: Member{Name: name, Addr: addr}, Protocol: s.protocol}
	copy(c.Secret[:], addr)
	return New(c)
}

// greetingFrom returns the hello of a new handshake. An earlier one is given up.
func greetingFrom(from, to *Node) []byte {
	for _, g := range slices.Clone(from.greetings.active) {
		if g.id == to.id {
			from.endGreeting(g)
		}
	}
	from.Take()
	from.greet(greeting{id: to.id, addr: to.self.Addr})
	return from.Take().Sends[0].Packet
}

// exchange delivers a packet, and returns the response of the expected kind.
func (s *specSystem) exchange(from, to *Node, request []byte, expected kind) ([]byte, error) {
	var now time.Duration
	if to == s.observer {
		now = s.now
	}
	to.Take()
	if err := to.Receive(now, from.self.Addr, request); err != nil {
		return nil, err
	}
	for _, send := range to.Take().Sends {
		if send.Addr == from.self.Addr && kind(send.Packet[0]) == expected {
			return send.Packet, nil
		}
	}
	return nil, fmt.Errorf("%s has not responded with a packet of kind %d", to.self.Addr, expected)
}

// shakeHands continues from the observer's hello, and returns the welcome.
func (s *specSystem) shakeHands(with *Node, hello []byte) ([]byte, error) {
	challengePacket, err := s.exchange(s.observer, with, hello, challenge)
	if err != nil {
		return nil, err
	}
	introPacket, err := s.exchange(with, s.observer, challengePacket, intro)
	if err != nil {
		return nil, err
	}
	return s.exchange(s.observer, with, introPacket, welcome)
}

func (s *specSystem) toObserver(from *Node, b []byte) error {
	return s.observer.Receive(s.now, from.self.Addr, b)
}

func (s *specSystem) process(i int) *watched { return s.watched[i-1] }

func (s *specSystem) DrawIdentity() {
	s.running = len(s.watched) + 1
	s.watched = append(s.watched, &watched{Node: s.newNode(watchedName, fmt.Sprint("host", s.running))})
}

func (s *specSystem) Crash() { s.running = 0 }

func (s *specSystem) Contradict(i int) {
	p := s.process(i)
	p.tellProber(detector.Member{ID: p.id, Incarnation: p.card().incarnation, Status: detector.Suspect})
}

func (s *specSystem) HandleIntro(i int) (err error) {
	p := s.process(i)
	p.response, err = s.shakeHands(p.Node, p.request)
	return err
}

func (s *specSystem) HandleChallenge(i int) (err error) {
	p := s.process(i)
	p.response, err = s.exchange(s.observer, p.Node, p.request, intro)
	return err
}

func (s *specSystem) StartGreeting(i int) error {
	p := s.process(i)
	s.observer.now = s.now
	return s.begin(p, greetingFrom(s.observer, p.Node))
}

func (s *specSystem) Cookie(i int) error {
	p := s.process(i)
	challengePacket, err := s.exchange(p.Node, s.observer, greetingFrom(p.Node, s.observer), challenge)
	if err != nil {
		return err
	}
	return s.begin(p, challengePacket)
}

// begin notes the request of a new handshake. The response of the last one arrives
// once more, and must have no effect.
func (s *specSystem) begin(p *watched, request []byte) error {
	earlier := p.response
	p.request = request
	p.response = nil
	if earlier == nil {
		return nil
	}
	return s.toObserver(p.Node, earlier)
}

func (s *specSystem) Admit(i int) error {
	p := s.process(i)
	return s.toObserver(p.Node, p.response)
}

// Depart lets the observer's ping reach another process, as after a restart.
func (s *specSystem) Depart(i int) error {
	s.observer.Take()
	s.observer.ping(s.observer.peers[s.process(i).id])
	ping := s.observer.Take().Sends[0].Packet
	gonePacket, err := s.exchange(s.observer, s.witness, ping, gone)
	if err != nil {
		return err
	}
	return s.toObserver(s.process(i).Node, gonePacket)
}

func (s *specSystem) Refused(i int) { s.observer.Refused(s.now, s.process(i).self.Addr) }

var claims = map[string]detector.Status{
	"alive": detector.Alive, "suspect": detector.Suspect, "dead": detector.Dead, "left": detector.Left,
}

func (s *specSystem) Screen(i int, claim string, turn uint32) error {
	return s.tell(s.witness, i, claims[claim], turn)
}

func (s *specSystem) HandleSwim(i int, turn uint32) error {
	return s.tell(s.process(i).Node, i, detector.Alive, turn)
}

// tell gives the observer a sender's claim about process i. The packet is built
// here, because it may be of any age.
func (s *specSystem) tell(sender *Node, i int, status detector.Status, turn uint32) error {
	claim := detector.Member{ID: s.process(i).id, Incarnation: detector.NewIncarnation(1, turn), Status: status}
	p := packet{kind: swim, from: sender.id, to: s.observer.id, message: detector.Tell{News: []detector.News{{Member: claim}}}}
	return s.toObserver(sender, p.encode())
}

// Forget runs all the periodic work of the observer.
func (s *specSystem) Forget() { s.observer.Tick(s.now) }

// Tick only advances the clock, so packets can arrive before the periodic work.
func (s *specSystem) Tick() { s.now += specTick }

// specState has the variables of Gossip.tla that are compared. Those of the
// handshakes show in what Admit does, and the others are history.
type specState struct {
	Starts, Running    int
	Incarnation, Known []uint32
	View               []string
	Kept               []int
}

func (s *specSystem) state() (any, error) {
	state := specState{
		Starts: len(s.watched), Running: s.running,
		Incarnation: make([]uint32, s.ids), Known: make([]uint32, s.ids),
		View: slices.Repeat([]string{"unknown"}, s.ids), Kept: make([]int, s.ids),
	}
	listed := false
	for i, process := range s.watched {
		state.Incarnation[i] = process.card().incarnation.Turn()
		if err := checkCopies(s.observer, process.id); err != nil {
			return nil, fmt.Errorf("process %d: %w", i+1, err)
		}
		p := s.observer.peers[process.id]
		if p == nil {
			continue
		}
		member, _ := s.observer.prober.Member(p.id)
		state.Known[i] = member.Incarnation.Turn()
		if p.isLive() {
			state.View[i] = p.status.String()
			listed = true
			continue
		}
		state.View[i] = "dead" // also if it has left
		state.Kept[i] = int(max(p.due-s.now, 0) / specTick)
	}
	if listed != slices.ContainsFunc(s.observer.Members(), func(m Member) bool { return m.Name == watchedName }) {
		return nil, errors.New("the observer's Members must have the name exactly if one of its processes is listed")
	}
	return state, nil
}

// checkCopies checks that all places in which a node keeps a member's status agree.
// The spec has one variable for them, so a stale copy could otherwise go unnoticed.
func checkCopies(n *Node, id machine.NodeID) error {
	p, isPeer := n.peers[id]
	member, isProbed := n.prober.Member(id)
	in := func(list []*peer) bool {
		return slices.ContainsFunc(list, func(other *peer) bool { return other.id == id })
	}
	switch {
	case isProbed != isPeer, isPeer && member.Status != p.status:
		return errors.New("the prober has another status")
	case in(n.live) != (isPeer && p.isLive()):
		return errors.New("the list of live peers contradicts the status")
	case in(n.suspects) != (isPeer && p.status == detector.Suspect):
		return errors.New("the list of suspects contradicts the status")
	case in(n.departed) != (isPeer && !p.isLive()):
		return errors.New("the list of departed peers contradicts the status")
	}
	return nil
}
