// Package kubetest checks the manifests in deploy/, which
// docs/operate/kubernetes.md describes. It is for Tenet's own tests, and has no
// other code. The check deploy/kubernetes runs the tests for both programs, on
// Linux.
//
// kube-apiserver 1.34.3 must accept every object, and a pod of each template,
// with strict field validation and the restricted Pod Security Standard. Without
// kube-apiserver or micromamba in PATH, that test is skipped, or fails if CI is
// set.
//
// Another test takes the arguments, variables, volumes and probe URLs from the
// manifests, and the certificates from the script. It runs the pods as processes
// on 127.0.0.x, with other ports and paths, and with one added source file that
// points them to the test's DNS server. Four clients read and write throughout,
// and their history must be linearizable. Its only administrative request is the init:
//
//  1. Three founders start, one of them late. Then four more pods start at once.
//  2. Three leave one at a time. The other four restart one at a time at new
//     addresses, and then the fourth leaves.
//  3. Pod 0 is killed, and returns with an empty volume.
//  4. All are killed and return at new addresses, and then at each other's.
//  5. The four that left are removed, and one of them returns on its volume.
//
// A third test reads the commands to create, repair, recover and restore tenet-kv from the
// manual, and runs them on such pods. It plays the part of kubectl. The script
// on-volume.sh runs unchanged, and its command gets the pod's directory for /data.
//
// The probes' timing, the disruption budget, the spread, the resources,
// the security context and volume permissions are at most validated. Cluster DNS
// with its caches and search domains, IPv6 and the update of a mounted Secret
// are not tested.
package kubetest
