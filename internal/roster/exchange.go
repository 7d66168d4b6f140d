package roster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// cardKind is the kind of connection on which two nodes exchange their cards.
	cardKind = "roster: card"
	// requestTimeout limits an exchange, not counting a slow lookup.
	requestTimeout = 2 * time.Second
	maxCardBytes   = 1 << 20
)

var errNoCard = errors.New("it has sent no card")

// survey requests the cards of the seeds, of the nodes that others have
// mentioned, and of those at more addresses.
func (r *Roster) survey(ctx context.Context, more ...string) survey {
	r.mu.Lock()
	targets := slices.AppendSeq(more, maps.Keys(r.leads))
	clear(r.leads)
	r.mu.Unlock()
	seeds, unresolved := r.resolve(ctx)
	targets = slices.DeleteFunc(append(targets, seeds...), func(a string) bool { return a == r.config.Advertise || !dialable(a) })
	targets = slices.Compact(slices.Sorted(slices.Values(targets)))

	self, cards, failed := r.card(), make([]card, len(targets)), make([]error, len(targets))
	var asking sched.WaitGroup
	for i, address := range targets {
		asking.Go(r.rt, func() { cards[i], failed[i] = r.ask(ctx, address, self) })
	}
	asking.Wait(r.rt)

	seeds = slices.Compact(slices.Sorted(slices.Values(seeds)))
	s := survey{leaving: self.Leaving}
	responses := map[string]card{r.config.Advertise: self}
	for i, address := range targets {
		if failed[i] != nil {
			continue
		}
		responses[address] = cards[i]
		if cards[i].Cluster.Equal(self.Cluster) {
			s.members = append(s.members, address)
		}
	}
	s.seeds, s.selfSeeded = countSeeds(seeds, responses, self)
	for _, err := range unresolved {
		s.failures = append(s.failures, err.Error())
	}
	for i, err := range failed {
		cards[i].Listed = slices.Contains(seeds, targets[i])
		switch {
		case errors.Is(err, transport.NoCommonVersion):
			s.incompatible = err
			// Only the first failures are shown, and this one has a remedy.
			s.failures = slices.Insert(s.failures, 0, err.Error())
		case errors.Is(err, errNoCard):
			s.mute = append(s.mute, targets[i])
			s.failures = append(s.failures, err.Error())
		case err != nil:
			s.failures = append(s.failures, err.Error())
		case sameNode(cards[i], self): // at another address
		case cards[i].Listed || !self.ignores(cards[i]):
			s.add(cards[i])
		}
	}
	slices.SortStableFunc(s.cards, func(a, b card) int { return cmp.Compare(a.ID, b.ID) })

	r.mu.Lock()
	defer r.mu.Unlock()
	r.last = s
	for _, c := range s.cards {
		if !self.ignores(c) {
			r.follow(c)
		}
	}
	return s
}

// add adds a card, unless its node has responded at another address.
func (s *survey) add(c card) {
	i := slices.IndexFunc(s.cards, func(other card) bool { return sameNode(c, other) })
	if i < 0 {
		s.cards = append(s.cards, c)
		return
	}
	s.cards[i].Listed = s.cards[i].Listed || c.Listed
}

// follow notes the addresses on a card for the next survey. r.mu must be held.
func (r *Roster) follow(c card) {
	// Another restore of the same backup may be known only from its call, and a node
	// that has not started yet must give way to it.
	earlierRestore := r.stored.Untried && c.Cluster.Twin(r.stored.Cluster)
	// Other clusters are ignored, or else two that have met once would never part.
	if c.Cluster.Rivals(r.stored.Cluster) && !earlierRestore {
		return
	}
	for _, address := range append([]string{c.Address}, c.Neighbors...) {
		if len(r.leads) < maxNodes {
			r.leads[address] = true
		}
	}
}

// resolver is a transport.Network that has its own DNS.
type resolver interface {
	LookupHost(ctx context.Context, host string) ([]string, error)
}

// resolve returns all addresses of all seeds.
func (r *Roster) resolve(ctx context.Context) (addresses []string, failures []error) {
	dns, ok := r.config.Network.(resolver)
	if r.config.Network == nil || r.config.Network == transport.TCP {
		dns = lookup.Resolver{}
	} else if !ok {
		return r.config.Seeds, nil
	}
	ctx, cancel := lookup.Half(ctx, r.rt, requestTimeout) // a member can start without DNS
	defer cancel()
	found, failed := make([][]string, len(r.config.Seeds)), make([]error, len(r.config.Seeds))
	var looking sched.WaitGroup
	for i, seed := range r.config.Seeds {
		name, _, _ := net.SplitHostPort(seed) // it was checked
		looking.Go(r.rt, func() {
			failed[i] = lookup.Within(ctx, r.rt, requestTimeout, func(ctx context.Context) (err error) {
				found[i], err = dns.LookupHost(ctx, name)
				return err
			})
		})
	}
	looking.Wait(r.rt)
	for i, hosts := range found {
		if failed[i] != nil {
			failures = append(failures, failed[i])
		}
		_, port, _ := net.SplitHostPort(r.config.Seeds[i])
		for _, host := range hosts[:min(len(hosts), maxNodes-len(addresses))] {
			addresses = append(addresses, net.JoinHostPort(host, port))
		}
	}
	return addresses, failures
}

// ask sends this node's card to an address, and returns the response.
func (r *Roster) ask(ctx context.Context, address string, self card) (theirs card, err error) {
	ctx, cancel := lookup.Half(ctx, r.rt, requestTimeout) // as in resolve
	defer cancel()
	err = lookup.Within(ctx, r.rt, requestTimeout, func(ctx context.Context) error {
		theirs, err = r.exchange(ctx, address, self)
		return err
	})
	return theirs, err
}

// exchange is ask, until ctx ends.
func (r *Roster) exchange(ctx context.Context, address string, self card) (theirs card, _ error) {
	conn, err := transport.Dial(ctx, r.config.Network, address, r.config.Cluster, cardKind, r.config.TLS)
	if err != nil {
		return card{}, err
	}
	defer conn.Close()
	defer r.rt.OnDone(ctx, func() { conn.Close() })()
	if err = json.NewEncoder(conn).Encode(self); err == nil {
		theirs, err = r.receive(conn)
	}
	if err != nil {
		return card{}, fmt.Errorf("the node at %s: %w: %w", address, errNoCard, err)
	}
	return theirs, nil
}

// receive reads the card of a node with the role "peer".
func (r *Roster) receive(conn net.Conn) (c card, _ error) {
	if err := r.config.TLS.RequirePeer(conn, r.config.Cluster); err != nil {
		return c, err
	}
	if err := json.NewDecoder(io.LimitReader(conn, maxCardBytes)).Decode(&c); err != nil {
		return c, err
	}
	return c, c.check()
}

// answer responds to ask. A caller with news causes a survey.
func (r *Roster) answer(conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(r.rt.Now().Add(requestTimeout)) // or else the read fails
	theirs, err := r.receive(conn)
	if err != nil {
		return // the caller reports it
	}
	self := r.card()
	r.mu.Lock()
	stranger := self.ignores(theirs)
	if !stranger {
		r.follow(theirs)
	}
	known := theirs.ID == self.ID || slices.ContainsFunc(r.last.cards, func(c card) bool {
		return c.ID == theirs.ID && c.Address == theirs.Address && c.Joining == theirs.Joining && c.Leaving == theirs.Leaving
	})
	rival := theirs.Cluster.Rivals(self.Cluster)
	if rival {
		r.rival, r.rivalAt = theirs, r.rt.Now()
	}
	r.mu.Unlock()
	if !known && !rival && !stranger {
		r.hurry()
	}
	_ = json.NewEncoder(conn).Encode(self) // the caller reports it
}
