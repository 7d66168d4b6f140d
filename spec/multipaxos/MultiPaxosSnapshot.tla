------------------------ MODULE MultiPaxosSnapshot --------------------------
(***************************************************************************)
(* Snapshots.  A snapshot is sent in chunks; what has arrived stays, over  *)
(* crashes too.                                                            *)
(***************************************************************************)
EXTENDS MultiPaxosReplication

\* The application has made a snapshot of what it has applied.  Votes that it covers are dropped, but for the last few.
\* The vote for slot 1 is always dropped, so a node with an empty log needs the snapshot.
\* Followers that a leader sends an older one are sent the new one, from its beginning.
\* Go: takeSnapshot
TakeSnapshot(i) ==
    LET n == node[i]
        snapshot == [index |-> n.chosen, handle |-> i]
        base == Max(n.base, Max(1, n.chosen - TrailingEntries))
        m == [n EXCEPT !.snapshot = snapshot, !.base = base, !.log = After(n, base), !.snapshotRoster = RosterAt(n, n.chosen, @)]
    IN
    /\ i \in Snapshotting
    /\ n.up
    /\ n.snapshot.index < n.chosen
    /\ Step(i, IF n.role # "leader" THEN m
               ELSE [m EXCEPT !.progress =
                        [j \in Followers(n) |-> IF @[j].sending = "snapshot" THEN Sending(@[j], "snapshot", 0) ELSE @[j]]],
            <<Compacting(snapshot, base)>>, {}, {})

\* The next chunk of a snapshot arrives.  With the last one it takes the place of the votes up to its slot; later ones stay.
\* A node that knows as much to be chosen does not need it; one that misses chunks says where to go on.  Chunks of different
\* snapshots are never joined.
\* Go: handleSnapshotRequest
SnapshotRequestArrives(m) ==
    LET i == m.to
        n == Follow(node[i], m.ballot, m.from)
        s == m.snapshot
        wanted == IF n.incoming.snapshot = s THEN n.incoming.offset ELSE 0
        next(offset) == {SnapshotResponse(i, m.from, m.ballot, s, offset)}
        installed == Choose(i, [n EXCEPT !.snapshot = s, !.base = s.index, !.log = After(n, s.index),
                                         !.incoming = NothingIncoming, !.snapshotRoster = m.roster, !.roster = OrFirst(i, m.roster)], s.index)
        accepted(k) == {Accepted(i, m.from, m.ballot, 0, Through(k, k.chosen, m.ballot))}
    IN
    /\ MayArrive(m)
    /\ IF m.ballot < node[i].promised
       THEN Sends(i, node[i], {Reject(i, m.from, node[i])})
       ELSE IF s.index <= n.chosen THEN Step(i, n, << >>, {}, accepted(n))
       ELSE IF m.offset # wanted THEN Step(i, n, << >>, {}, next(wanted))
       ELSE IF m.offset + 1 < SnapshotSize
       THEN Step(i, [n EXCEPT !.incoming = [snapshot |-> s, offset |-> m.offset + 1]], <<Chunk(s, m.offset + 1)>>, {},
                 next(m.offset + 1))
       ELSE Step(i, installed, <<Installing(s, m.roster)>>, {}, accepted(installed))
HandleSnapshotRequest == \E m \in messages : m.type = "snapshotRequest" /\ SnapshotRequestArrives(m)

\* A follower says which chunk it wants next.  If that is of a snapshot that is not the newest any more, or the chunk that
\* it was sent last, it says only that it is there: were each repeated answer answered with a chunk, and that again, the
\* messages would become ever more.
\* Go: handleSnapshotResponse
SnapshotResponseArrives(m) ==
    LET i == m.to
        n == node[i]
        f == [n.progress[m.from] EXCEPT !.active = TRUE]
        g == IF f.sending = "snapshot" /\ m.snapshot = n.snapshot /\ m.offset < SnapshotSize /\ m.offset # f.offset
             THEN [f EXCEPT !.offset = m.offset, !.paused = FALSE, !.stalled = FALSE] ELSE f
    IN
    /\ MayArrive(m)
    /\ n.role = "leader"
    /\ m.ballot = n.promised
    /\ m.from \in Followers(n)
    /\ Sends(i, [n EXCEPT !.progress[m.from] = g], {})
HandleSnapshotResponse == \E m \in messages : m.type = "snapshotResponse" /\ SnapshotResponseArrives(m)
=============================================================================
