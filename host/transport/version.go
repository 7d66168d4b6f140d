package transport

import (
	"fmt"
	"net"

	"github.com/tenet-go/tenet/internal/peerversion"
)

const (
	// oldestVersion is that of release 7, the oldest release that this one works
	// with. Releases 2 to 6 offer at most the versions 1, 2, 4, 4 and 5.
	oldestVersion = 6
	// guardedVersion is the version of a connection behind a [Guard], in every
	// release. It has no receipts and no fragments.
	guardedVersion = 2
)

// versions is a range of versions of the messages that follow the handshake.
type versions struct{ least, most uint16 }

var ours = versions{oldestVersion, peerversion.Latest}

func (v versions) String() string {
	if v.least == v.most {
		return fmt.Sprintf("version %d", v.least)
	}
	return fmt.Sprintf("versions %d to %d", v.least, v.most)
}

// common returns the highest version of both.
func (v versions) common(w versions) (version uint16, ok bool) {
	version = min(v.most, w.most)
	return version, version >= max(v.least, w.least)
}

// on returns the versions to offer on a connection of the Network.
func (v versions) on(raw net.Conn) versions {
	if _, guarded := raw.(*guard); guarded {
		v.least = guardedVersion
	}
	return v
}

// finalizer is a Handler whose cluster may have ended its upgrade from release 7.
type finalizer interface{ IsFinal() bool }

// offerOn returns the versions to offer on a connection for some purpose. Clients of release 7
// stay welcome, since they store nothing.
func (t *Transport) offerOn(raw net.Conn, why purpose) versions {
	v := t.versions
	if h, ok := t.config.Handler.(finalizer); ok && why != forClient && h.IsFinal() {
		v.least = peerversion.Final
	}
	return v.on(raw)
}

// refuseRelease7 is for a node of that release in a cluster whose upgrade is final.
func refuseRelease7(older, newer string) *RefusedError {
	return refuse(NoCommonVersion, "%s runs release 7 of Tenet, but the cluster of %s was created with a later release, or has finalized its upgrade: "+
		"upgrade the node", older, newer)
}

// refuseOldRelease is for a program of release 6 or earlier. That program logs
// the text too, so the text names both ends.
func refuseOldRelease(older string, olderVersions versions, newer string, newerVersions versions) *RefusedError {
	return refuse(NoCommonVersion, "%s runs a release of Tenet before release 7 (protocol %v), and %s a newer build (%v): "+
		"stop all nodes and start them with the newer build, or first upgrade one node at a time to release 7 (commit 15c13a1f2). "+
		"If the old program is a client, rebuild it with release 7 or later",
		older, olderVersions, newer, newerVersions)
}

// sender names the program that has sent a hello.
func (h *hello) sender() string {
	if h.from == 0 {
		return "the connecting program"
	}
	return fmt.Sprintf("node %d", h.from)
}

// refuseVersions is for a caller that has none of the offered versions.
func (t *Transport) refuseVersions(theirs *hello, offered versions) *RefusedError {
	self := fmt.Sprintf("node %d", t.config.Self)
	if theirs.versions.most < oldestVersion {
		return refuseOldRelease(theirs.sender(), theirs.versions, self, offered)
	}
	if theirs.versions.most == oldestVersion && offered.least == peerversion.Final {
		return refuseRelease7(theirs.sender(), self)
	}
	return refuse(NoCommonVersion, "%s supports %v, but the connecting program supports %v", self, offered, theirs.versions)
}

// refusalIn returns the refusal in the response to a hello.
func refusalIn(response, request *hello) *RefusedError {
	if response.refusal != NoCommonVersion {
		return &RefusedError{response.refusal, response.text}
	}
	// Releases up to 7 compare the versions first, and so hide the other name.
	if response.cluster != request.cluster {
		return refuseCluster(response.cluster, request.cluster)
	}
	// An old release knows nothing of the ways to upgrade.
	if response.versions.most < oldestVersion {
		return refuseOldRelease(response.sender(), response.versions, request.sender(), request.versions)
	}
	if response.versions.most == oldestVersion && request.versions.least == peerversion.Final {
		return refuseRelease7(response.sender(), request.sender())
	}
	return &RefusedError{response.refusal, response.text}
}

// versionWatcher is a Handler that learns of the callers that are refused for
// their version.
type versionWatcher interface {
	// Incompatible reports a caller with the same cluster name, and with a node's
	// certificate if TLS is used. kind is the argument of [Dial], or "" for a peer.
	// It must not block.
	Incompatible(kind string, refusal error)
}

// reportIncompatible passes the refusal of an authenticated node to the Handler.
func (t *Transport) reportIncompatible(theirs *hello, refused *RefusedError) {
	if h, ok := t.config.Handler.(versionWatcher); ok {
		h.Incompatible(theirs.kind, refused)
	}
}
