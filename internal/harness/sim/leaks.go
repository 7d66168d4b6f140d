package sim

import (
	"path"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/harness/service"
)

// The extensions of the files of package blob.
const newBlob, wholeBlob = ".writing", ".blob"

// trackFiles adds the files that an idle process must not have to its resources.
func (p *Process) trackFiles() {
	p.Track("open files of snapshots", nil, func() (count int) {
		for _, f := range p.files {
			if ext := path.Ext(f.name); ext == newBlob || ext == wholeBlob {
				count++
			}
		}
		return count
	})
	p.Track("files of unfinished snapshots", nil, func() int {
		p.temporary = slices.DeleteFunc(p.temporary, temporaryFile.gone)
		return len(p.temporary)
	})
}

// temporaryFile is one that its process must rename or remove.
type temporaryFile struct {
	in   disk.Folder
	name string
}

func (t temporaryFile) gone() bool {
	names, _ := t.in.Names() // the directory may be gone too
	return !slices.Contains(names, t.name)
}

// checkLeaks is called when the clients are idle.
func (s *Described) checkLeaks() {
	s.World.result.Demands[service.Bounded]++
	if err := s.Run.Leaked(); err != nil {
		s.Run.Fail(service.Bounded, service.NoLeaks, err.Error())
	}
}
