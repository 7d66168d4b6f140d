//go:build extended

package remedies

import (
	"crypto/x509"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/replicated"
)

const certificatesPage = "operate/certificates.md"

// twoChecks is the time in which a node confirms a fault of its TLS files.
const twoChecks = 25 * time.Second

// The remedies for TLS files that the open connections hide.
var _ = register(
	remedy{
		name:     "a certificate that cannot dial",
		advice:   []string{"issue it with the extended key usage %s, by a CA that allows that"},
		manual:   []quote{{certificatesPage, "Issue the certificate with both `serverAuth` and `clientAuth`."}},
		on:       []service{onRaft, onNames, onChain},
		prepare:  secure,
		unseeded: true,
		cause: renew(func(c *x509.Certificate) {
			c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
		}),
		follow:   renew(),
		harmless: renew(func(c *x509.Certificate) { c.ExtKeyUsage = nil }), // which allows all
	},
	remedy{
		name:     "a certificate from the future",
		advice:   []string{"correct this machine's clock, or install a certificate that is valid now"},
		manual:   []quote{{certificatesPage, "install a certificate that is valid now"}},
		on:       []service{onRaft},
		prepare:  secure,
		unseeded: true,
		cause:    renew(beginsIn(time.Hour)),
		follow:   renew(),
		harmless: renew(beginsIn(5 * time.Second)),
	},
	remedy{
		name:     "a certificate without its key",
		advice:   []string{"correct the files before the next restart"},
		manual:   []quote{{certificatesPage, "Correct the files before the next restart."}},
		on:       []service{onRaft},
		prepare:  secure,
		unseeded: true,
		cause:    replaceOnlyTheCertificate,
		follow:   renew(),
		harmless: func(w *world) {
			replaceOnlyTheCertificate(w)
			w.pass(8 * time.Second)
			renew()(w)
		},
	},
	remedy{
		name:     "a missing intermediate",
		advice:   []string{"append its intermediates to the certificate file, or add its CA to the CA file of every node"},
		manual:   []quote{{certificatesPage, "Append the intermediates to the certificate file"}},
		on:       []service{onRaft},
		prepare:  secure,
		unseeded: true,
		cause: func(w *world) {
			p := pkiOf(w)
			p.ca = testca.CA(w.t, p.ca, "intermediate")
			renew()(w)
		},
		follow: func(w *world) {
			p := pkiOf(w)
			testca.Install(w.t, p.files(1), p.ca.Issue(w.t), p.ca)
		},
		harmless: trustOnlyThePeers,
	},
	remedy{
		name:     "a CA that expires",
		advice:   []string{"rotate the CA, as docs/operate/certificates.md describes"},
		manual:   []quote{{certificatesPage, "To rotate the CA, trust both CAs for a while."}},
		on:       []service{onRaft, onNames},
		prepare:  secure,
		unseeded: true,
		cause: func(w *world) {
			p := pkiOf(w)
			p.trust(p.ca.Renewed(w.t, testca.EndsIn(time.Hour)))
		},
		follow: rotateCA,
		harmless: func(w *world) {
			rotateCA(w)
			p := pkiOf(w)
			p.trust(testca.CA(w.t, nil, "unneeded", testca.EndsIn(time.Hour)), p.ca)
		},
	},
)

// maxMachines is the number of machines with TLS files. A story may add a node.
const maxMachines = 4

// A pki has the TLS files of a world's machines.
type pki struct {
	w    *world
	ca   *testca.Certificate
	dirs map[nodeID]string
}

// pkis has the pki of each world.
var pkis sync.Map

func pkiOf(w *world) *pki {
	p, _ := pkis.Load(w)
	return p.(*pki)
}

func secure(w *world) {
	p := &pki{w: w, ca: testca.CA(w.t, nil, "first"), dirs: map[nodeID]string{}}
	pkis.Store(w, p)
	w.t.Cleanup(func() { pkis.Delete(w) })
	for id := nodeID(1); id <= maxMachines; id++ {
		p.dirs[id] = w.t.TempDir()
	}
	p.trust(p.ca)
	p.issueAll()
	w.edit = func(c *replicated.Config) { c.TLS = p.files(c.ID) }
}

func (p *pki) files(id nodeID) *transport.TLS { return testca.Files(p.dirs[id]) }

// trust replaces the CA file of every machine.
func (p *pki) trust(authorities ...*testca.Certificate) {
	for id := range p.dirs {
		testca.Write(p.w.t, p.files(id).CA, authorities...)
	}
}

func (p *pki) issueAll() {
	for id := range p.dirs {
		testca.Install(p.w.t, p.files(id), p.ca.Issue(p.w.t))
	}
}

// renew returns a step that replaces the certificate of node 1.
func renew(edits ...testca.Edit) func(*world) {
	return func(w *world) {
		p := pkiOf(w)
		testca.Install(w.t, p.files(1), p.ca.Issue(w.t, edits...))
		w.pass(twoChecks)
		w.write(1) // the node only reports
	}
}

func beginsIn(d time.Duration) testca.Edit {
	return func(c *x509.Certificate) { c.NotBefore = time.Now().Add(d) }
}

func replaceOnlyTheCertificate(w *world) {
	p := pkiOf(w)
	testca.Write(w.t, p.files(1).Cert, p.ca.Issue(w.t))
}

// rotateCA takes the steps of the manual, with time for a report after each.
func rotateCA(w *world) {
	p := pkiOf(w)
	first := p.ca
	p.ca = testca.CA(w.t, nil, "second")
	p.trust(first, p.ca)
	w.pass(twoChecks)
	p.issueAll()
	w.pass(twoChecks)
	p.trust(p.ca)
	w.pass(twoChecks)
}

// trustOnlyThePeers gives node 1 a CA of its own, which only the others trust. The node
// also renews its certificate without making a new connection.
func trustOnlyThePeers(w *world) {
	p := pkiOf(w)
	common := p.ca
	p.ca = testca.CA(w.t, nil, "node 1")
	p.trust(common, p.ca)
	testca.Write(w.t, p.files(1).CA, common)
	testca.Install(w.t, p.files(1), p.ca.Issue(w.t))
	w.restart(1)
	w.pass(twoChecks)
	renew()(w)
}
