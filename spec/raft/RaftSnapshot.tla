---------------------------- MODULE RaftSnapshot ----------------------------
(***************************************************************************)
(* Snapshots and compaction: Raft 7.  A snapshot is sent in chunks; what   *)
(* has arrived stays, over crashes too.                                    *)
(***************************************************************************)
EXTENDS RaftReplication

\* The application has made a snapshot of what it has applied.  Entries that it covers are dropped, but for the last few.
\* The first entry is always dropped, so a node with an empty log needs the snapshot.
\* Followers that a leader sends an older one are sent the new one, from its beginning.
\* Go: takeSnapshot
TakeSnapshot(i) ==
    LET n == node[i]
        snapshot == SnapshotAt(n, n.commit, i)
        record == Compacting(snapshot, Max(n.base.index, Max(1, n.commit - TrailingEntries)))
        m == Add(n, record)
    IN
    /\ i \in Snapshotting
    /\ n.up
    /\ i \notin Witnesses(n)
    /\ n.snapshot.index < n.commit
    /\ Step(i, IF n.role # "leader" THEN m
               ELSE [m EXCEPT !.progress =
                        [j \in Followers(n) |-> IF @[j].state = "snapshot" THEN GettingSnapshot(@[j]) ELSE @[j]]],
            <<record>>, CallsIfQuiet(i, n), {})

\* The next chunk of a snapshot arrives.  With the last one it is installed.  A node that has committed as much does not
\* need it; one that misses chunks says where to go on.  Chunks of different snapshots are never joined.
\* Go: handleSnapshotRequest
SnapshotRequestArrives(m) ==
    LET i == m.to
        n == Follow(node[i], m.term, m.from)
        s == m.snapshot
        wanted == IF n.incoming.snapshot = s THEN n.incoming.offset ELSE 0
        record == IF s.handle # None /\ m.offset + 1 < SnapshotSize THEN Chunk(s, m.offset + 1) ELSE Installing(s)
        next(offset) == {SnapshotResponse(i, m.from, m.term, s, offset)}
        installed == {Accepted(i, m.from, m.term, s.index)}
    IN
    /\ MayArrive(m)
    /\ IF m.term < node[i].term
       THEN Sends(i, node[i], {RejectedOld(i, m.from, node[i].term)})
       ELSE /\ node[i].role = "leader" => m.term > node[i].term
            /\ IF s.index <= n.commit THEN Acknowledges(i, n, << >>, s.index, n.commit, installed)
               ELSE IF m.offset # wanted THEN Step(i, n, << >>, {}, next(wanted))
               ELSE IF record.kind = "chunk" THEN Step(i, Add(n, record), <<record>>, {}, next(m.offset + 1))
               ELSE Acknowledges(i, RaiseBarrier(i, Add(n, record)), <<record>>, s.index, s.index, installed)
HandleSnapshotRequest == \E m \in messages : m.type = "snapshotRequest" /\ SnapshotRequestArrives(m)

\* A follower says which chunk it wants next.  If that is of a snapshot that is not the newest any more, or the chunk that
\* it was sent last, it says only that it is there: were each repeated answer answered with a chunk, and that again, the
\* messages would become ever more.
\* Go: handleSnapshotResponse
SnapshotResponseArrives(m) ==
    LET i == m.to
        n == node[i]
        f == Answered(i, n.progress[m.from])
        g == IF f.state = "snapshot" /\ m.snapshot = n.snapshot /\ m.offset < SnapshotSize /\ m.offset # f.offset
             THEN [f EXCEPT !.offset = m.offset, !.paused = FALSE, !.stalled = FALSE] ELSE f
    IN
    /\ MayArrive(m)
    /\ \/ /\ m.term > n.term
          /\ Sends(i, Follow(n, m.term, None), {})
       \/ /\ m.term = n.term
          /\ n.role = "leader"
          /\ m.from \in Followers(n)
          /\ Sends(i, [n EXCEPT !.progress[m.from] = g], {})
HandleSnapshotResponse == \E m \in messages : m.type = "snapshotResponse" /\ SnapshotResponseArrives(m)
=============================================================================
