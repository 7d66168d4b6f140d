// Package group runs a failure detector that reports which members of a group
// are alive, for applications.
//
//	d, err := tenet.StartDetector(ctx, tenet.Config{ID: 1, Dir: "data/1", Peers: peers}, detector.Config{})
//	if err != nil {
//		return err
//	}
//	for change := range d.Changes(ctx) {
//		log.Println(change) // 2 is suspect in 1.0
//	}
//	return d.Shutdown(context.Background())
//
// [Join] starts the same [Detector] from this package's own [Config], with
// which a new member can join a running group by seed addresses.
// [Detector.Members] returns the current view of the group, and
// [Detector.Quality] measures detection times and false positives.
//
// A slow member can be declared dead, so do not use the detector alone to
// decide which node may write. See [docs/build/detector.md] for guarantees and
// limits.
//
// [docs/build/detector.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/detector.md
package group
