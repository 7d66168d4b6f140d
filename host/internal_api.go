package host

import (
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Internal is for Tenet's own services.
func (h *Host) Internal(private.Key) hostapi.Host { return internalAPI{h} }

// internalAPI implements hostapi.Host, which documents the methods.
type internalAPI struct{ host *Host }

func (a internalAPI) DirectoryIDs() map[machine.NodeID]string { return a.host.allDirectoryIDs() }

func (a internalAPI) UnlistedPeers() []machine.NodeID { return a.host.members.Unlisted() }

func (a internalAPI) CompareClusters(rivals []clusterid.Report) error {
	if !a.host.config.trustsPeers() {
		return nil
	}
	return a.host.admission.CompareClusters(rivals)
}

func (a internalAPI) RequireFixedMembers() error {
	if !a.host.config.MembersChange {
		return nil
	}
	return errors.New("the host has MembersChange, with which consensus could decide two values: " +
		"remove that setting, or run this service on a host of its own")
}

func (a internalAPI) RefuseClients(refuse func(kind string) error) {
	a.host.refuseClient.Store(&refuse)
}

func (a internalAPI) Waiting() error { return a.host.lobby.Waiting() }

func (a internalAPI) DelayInit(delay time.Duration) { a.host.lobby.DelayInit(delay) }

func (a internalAPI) GroupDir(group uint64) (disk.Folder, error) {
	return a.host.dir.Sub(layout.BlobsDir(group))
}

func (a internalAPI) NoteWrite(path string, err error) { a.host.unwritten.Note(path, err) }

func (a internalAPI) Hold(task func()) { a.host.life.Hold(task) }

func (a internalAPI) Receive(group uint64, from machine.NodeID, message machine.Message) {
	receiver(a).Message(from, control.MachineChannel(group), message.AppendTo(nil))
}

func (a internalAPI) LogFull() error { return a.host.log.Full(private.Key{}) }

func (a internalAPI) AdmitCommand(bytes int) error { return a.host.log.Admit(private.Key{}, bytes) }

func (a internalAPI) AdmitReserved(bytes int) error {
	return a.host.log.AdmitReserved(private.Key{}, bytes)
}

func (a internalAPI) FullPeers() map[machine.NodeID]string { return a.host.room.FullPeers() }

func (a internalAPI) PeersWithoutRoom(bytes int) map[machine.NodeID]string {
	return a.host.room.PeersWithoutRoom(bytes)
}

func (a internalAPI) SpendAtPeers(bytes int) { a.host.room.SpendAtPeers(bytes) }

func (a internalAPI) LogDeclined() error { return a.host.log.Declined(private.Key{}) }

func (a internalAPI) ClientVersion(conn net.Conn) uint16 {
	return a.host.network.ClientVersion(private.Key{}, conn)
}

func (a internalAPI) AnnounceFull(cause func() error) { a.host.room.Announce(cause) }

func (a internalAPI) Final() *atomic.Bool { return a.host.upgrade.Flag() }

func (a internalAPI) Finalized() <-chan struct{} { return a.host.upgrade.Finalized() }

func (a internalAPI) Fail(err error) { a.host.life.Stop(err) }

func (a internalAPI) CertificateExpiry() (time.Time, string) {
	return a.host.certificate.Status(a.host.rt.Now())
}

func (a internalAPI) Shared(key, initial any) any {
	value, _ := a.host.shared.LoadOrStore(key, initial)
	return value
}
