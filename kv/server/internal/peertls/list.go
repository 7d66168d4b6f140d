package peertls

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/kv/server/internal/member"
)

// file stores a List. The member list is in the log, and a member that restarts
// must reach its peers before it can learn which entries are committed.
const file = "PEER-SCHEMES"

// List has the schemes of the members' peer URLs. true means https.
type List struct {
	// Own is the scheme that is listed for this member. It may not be the one with
	// which the member listens.
	Own bool `json:"own_https"`
	// Peers has the other members, by address.
	Peers map[string]bool `json:"peers_https"`
}

func hasScheme(urls []string, scheme string) bool {
	return slices.ContainsFunc(urls, func(url string) bool { return strings.HasPrefix(url, scheme+"://") })
}

// newList returns the schemes of peer URLs. A peer whose URLs are neither http nor
// https has not published them yet, and keeps its entry in before.
func newList(own []string, peers [][]string, before List) List {
	l := List{Own: hasScheme(own, "https"), Peers: map[string]bool{}}
	for _, urls := range peers {
		address, err := member.Address(urls)
		if err != nil { // it cannot be dialed
			continue
		}
		secure, known := before.Peers[address]
		switch {
		case hasScheme(urls, "https"):
			l.Peers[address] = true
		case hasScheme(urls, "http"):
			l.Peers[address] = false
		case known:
			l.Peers[address] = secure
		}
	}
	return l
}

// Load sets the schemes for the start of a member: those in its data directory, or
// else those of the peer URLs in its flags.
func (n *Network) Load(dir disk.Folder, own []string, peers [][]string) error {
	err := metafile.ReadJSON(dir, file, &n.stored)
	if errors.Is(err, metafile.ErrCorrupt) {
		return fmt.Errorf("read the schemes of the peer URLs: %w: "+
			`run "tenet node unblock --dir DIR corrupt", and start with the current URLs in --initial-cluster`, err)
	}
	if err != nil {
		return fmt.Errorf("read the schemes of the peer URLs: %w", err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	// A member that has left TLS before it saw its own update may have left with
	// all others. Only the flags can show that.
	if n.stored != nil && (n.secure || !n.stored.Own) {
		n.list = *n.stored
		return nil
	}
	// Flags that are outdated for this member are no evidence about the others.
	if flags := newList(own, peers, List{}); flags.Own == n.secure {
		n.list = flags
	}
	return nil
}

// Follow adopts the peer URLs of an up-to-date member list, and returns true. It
// returns false if the member does not listen as the list says. The member is then
// about to restart, or the cluster has changed its scheme without updating the list.
func (n *Network) Follow(own []string, peers [][]string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := newList(own, peers, n.list)
	if list.Own == n.secure {
		n.list = list
		n.onlyTLS = false
		return true
	}
	if n.secure {
		// A list that was never updated must not weaken a cluster that has TLS.
		n.onlyTLS = true
		n.list.Own = false
	}
	return false
}

// Store makes the schemes durable, if they have changed. The node must have started
// in dir. Store must not be called concurrently.
func (n *Network) Store(dir disk.Folder) error {
	n.mu.Lock()
	list := n.list // its map is never modified
	n.mu.Unlock()
	if n.stored != nil && n.stored.Own == list.Own && maps.Equal(n.stored.Peers, list.Peers) {
		return nil
	}
	if err := metafile.WriteJSON(dir, file, list); err != nil {
		return err
	}
	n.stored = &list
	return nil
}
