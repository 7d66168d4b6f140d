----------------------- MODULE MultiPaxosReplication ------------------------
(***************************************************************************)
(* Phase 2, for one slot after the other without waiting.  Votes may come  *)
(* in any order, and leave gaps.                                           *)
(***************************************************************************)
EXTENDS MultiPaxosMembership

\* What leader i sends to a follower f begins anew: it is asked, is sent entries from a slot on, or a snapshot.
Sending(f, what, next) ==
    [f EXCEPT !.sending = what, !.next = next, !.late = FALSE, !.offset = 0, !.paused = FALSE, !.stalled = FALSE]

\* The client of command c asks leader i, for the first time or again.
\* Go: propose
Propose(i, c) ==
    LET n == node[i]
        attempt == Len(client[c]) + 1
        isApplied(d) == \E a \in DOMAIN client[d] : "applied" \in client[d][a]
    IN
    /\ n.up
    /\ n.role = "leader"
    /\ ~Ending(i, n)
    /\ attempt <= Attempts
    /\ ~isApplied(c)
    /\ attempt = 1 => \A d \in 1..(c - 1) : client[d] # << >> /\ (Session[d] = Session[c] => isApplied(d))
    /\ BecomesAsked(i,
            [n EXCEPT !.log = Append(@, [ballot |-> n.promised, origin |-> n.promised, value |-> c, roster |-> NoRoster]),
                      !.proposals = Append(@, [index |-> Last(n) + 1, ballot |-> n.promised, id |-> Request(c, attempt)])],
            {}, [client EXCEPT ![c] = Append(@, {})], reads)
    /\ UNCHANGED <<disk, unsynced, crashes>>

-----------------------------------------------------------------------------
\* What leader i, whose state is n, sends to follower j: a record of what it knows of j after that, and the messages.

Nothing(f) == [follower |-> f, sent |-> {}]

Chunked(i, n, j, f) == [follower |-> [f EXCEPT !.paused = TRUE], sent |-> {SnapshotRequest(i, j, n, f.offset)}]

\* No entries, but what is chosen.  That is not answered.
Tell(i, n, j, f) == [follower |-> [f EXCEPT !.told = n.chosen], sent |-> {Accept(i, j, n, 0, << >>)}]

\* All entries that j was not sent, in as many messages as it may be sent: no more while so many entries are on their way.
Replicate(i, n, j, f) ==
    LET needed == (n.written - f.next + MaxEntries) \div MaxEntries
        before(k) == f.next - 1 + (k - 1) * MaxEntries
        last(k) == Min(n.written, before(k) + MaxEntries)
        room(k) == before(k) <= Max(f.match, n.base) \/ before(k) - f.match < MaxInflight
        count == Largest({0} \cup {k \in 1..needed : \A l \in 1..k : room(l)})
    IN IF count = 0 THEN Nothing(f)
       ELSE [follower |-> [f EXCEPT !.next = last(count) + 1, !.told = n.chosen],
             sent |-> {Accept(i, j, n, before(k) + 1, Entries(n, before(k) + 1, last(k))) : k \in 1..count}]

\* What may be sent.  It goes over to sending a snapshot if the entries that j needs are gone.
Flushed(i, n, j) ==
    LET old == n.progress[j]
        f == IF old.sending = "replicate" /\ old.next <= n.base THEN Sending(old, "snapshot", 0) ELSE old
        entries == Replicate(i, n, j, f)
    IN CASE f.sending = "probe"   -> Nothing(f)
         [] f.sending = "snapshot" -> IF f.paused THEN Nothing(f) ELSE Chunked(i, n, j, f)
         [] f.sending = "replicate"  -> IF entries.sent # {} THEN entries
                                      ELSE IF f.told < n.chosen THEN Tell(i, n, j, f) ELSE Nothing(f)

AllSent(out) == UNION {out[j].sent : j \in DOMAIN out}
Unvoted(k) == [x \in 1..k |-> {}]

\* A leader votes for what came together, and sends it (phase 2a).  Its disk writes while the others' do.  Reads that came
\* together share a round, in which everybody is asked whether it follows.
\* Go: flush
Flush(i) ==
    /\ node[i].up
    /\ node[i].role = "leader"
    /\ \E old \in {ProposeRoster(i, node[i])} :
       LET last == IF old.stop = 0 THEN Last(old) ELSE old.stop
           new == Entries(old, old.written + 1, last)
           round == \E k \in DOMAIN old.waiting : old.waiting[k].round = 0
           n == [old EXCEPT !.written = last,
                            !.votes = @ \o Unvoted(Len(new)),
                            !.round = IF round THEN @ + 1 ELSE @,
                            !.waiting = IF round
                                        THEN [k \in DOMAIN @ |-> IF @[k].round = 0 THEN [@[k] EXCEPT !.round = old.round + 1]
                                                                 ELSE @[k]]
                                        ELSE @]
       IN \E out \in {[j \in Followers(n) |-> Flushed(i, n, j)]} :
          \E sent \in {AllSent(out) \cup (IF round THEN {Heartbeat(i, j, n, FALSE) : j \in Followers(n)} ELSE {})} :
          /\ new # << >> \/ round \/ sent # {}
          /\ Step(i, [n EXCEPT !.progress = [j \in Followers(n) |-> out[j].follower]],
                  IF new = << >> THEN << >> ELSE <<Voted(n.promised, old.written + 1, new, n.chosen)>>, sent, {})

\* A leader tells all followers that it is there.
\* Go: heartbeatTimeout
HeartbeatTimeout(i) ==
    LET n == AskForLease(i, node[i])
        told(f) == [f EXCEPT !.late = f.sending = "replicate" /\ f.next > f.match + 1, !.told = n.chosen]
    IN
    /\ HeartbeatTimeouts
    /\ node[i].up
    /\ node[i].role = "leader"
    /\ Lease > 0 => node[i].round < MaxReadRounds
    /\ Sends(i, [n EXCEPT !.progress = [j \in Followers(n) |-> told(@[j])]], Beats(i, n))

\* A node says that it follows, whatever its disk still writes.  If it is asked, it also says what it has accepted.
\* Go: handleHeartbeat
HeartbeatArrives(m) ==
    LET i == m.to
        n == node[i]
    IN
    /\ MayArrive(m)
    /\ IF m.ballot < n.promised
       THEN Sends(i, n, {Reject(i, m.from, n)})
       ELSE Step(i, Grant(i, Follow(n, m.ballot, m.from)), << >>, {HeartbeatResponse(i, m.from, m.ballot, m.round, n)},
                 IF m.ask THEN {Accepted(i, m.from, m.ballot, 0, Through(n, n.chosen, m.ballot))} ELSE {})
HandleHeartbeat == \E m \in messages : m.type = "heartbeat" /\ HeartbeatArrives(m)

\* A leader notes who follows, and up to which round.
\* Go: handleHeartbeatResponse
HeartbeatResponseArrives(m) ==
    LET i == m.to
        n == node[i]
    IN
    /\ MayArrive(m)
    /\ n.role = "leader"
    /\ m.ballot = n.promised
    /\ m.from \in Followers(n) /\ m.life = n.progress[m.from].life
    /\ Sends(i, Extend(i, [n EXCEPT !.progress[m.from].active = TRUE,
                                    !.progress[m.from].round = IF m.roster >= n.roster.index THEN Max(@, m.round) ELSE @]), {})
HandleHeartbeatResponse == \E m \in messages : m.type = "heartbeatResponse" /\ HeartbeatResponseArrives(m)

-----------------------------------------------------------------------------
\* An acceptor votes for the entries that it has not accepted yet (phase 2b).  Of what it has accepted, the leader has found
\* some to be chosen.  The answer waits for the disk, and says up to where it has accepted everything; if entries came
\* before their turn, it says which.  (\E x \in {e} has TLC evaluate e once, also where it asks whether the action is enabled.)
\* Go: handleAccept
AcceptArrives(m) ==
    LET i == m.to
        end == m.first + Len(m.entries) - 1
    IN
    /\ MayArrive(m)
    /\ IF m.ballot < node[i].promised
       THEN Sends(i, node[i], {Reject(i, m.from, node[i])})
       ELSE \E n \in {Follow(node[i], m.ballot, m.from)} :
            \E first \in {Max(m.first, Max(n.chosen, Through(n, Max(n.chosen, m.first - 1), m.ballot)) + 1)} :
            \E missing \in {SubSeq(m.entries, first - m.first + 1, Len(m.entries))} :
            \E voted \in {IF missing = << >> THEN n ELSE [n EXCEPT !.log = Voting(n, m.ballot, first, missing)]} :
            \E accepted \in {Through(voted, n.chosen, m.ballot)} :
            \E chosen \in {Max(n.chosen, Min(m.chosen, accepted))} :
                Step(i, Choose(i, voted, chosen),
                     IF missing = << >> THEN << >> ELSE <<Voted(m.ballot, first, missing, chosen)>>, {},
                     IF m.entries = << >> THEN {}
                     ELSE IF end > accepted THEN {Accepted(i, m.from, m.ballot, m.first - 1, end)}
                     ELSE {Accepted(i, m.from, m.ballot, 0, accepted)})
HandleAccept == \E m \in messages : m.type = "accept" /\ AcceptArrives(m)

\* The nodes S have voted for the slots after k up to last.
Count(n, S, k, last) ==
    [n EXCEPT !.votes = [x \in DOMAIN @ |-> IF k < n.chosen + x /\ n.chosen + x <= last THEN @[x] \cup S ELSE @[x]]]

\* What a quorum of phase 2 has accepted is chosen, as far as there is no gap before it.
Advance(i, n) ==
    LET chosen == Largest({0} \cup {k \in DOMAIN n.votes : \A x \in 1..k : IsQuorum2(n, n.votes[x])})
        m == [Choose(i, n, n.chosen + chosen) EXCEPT !.votes = SubSeq(@, chosen + 1, Len(@))]
    IN IF chosen = 0 THEN Outcome(n, {}, {})
       ELSE IF m.chosen = n.stop THEN Succeed(i, m)
       ELSE IF Changing(n) THEN Conclude(i, m)
       ELSE Outcome(m, {}, {})

\* Follower f has accepted all slots up to last, and no more if all is true.  Then entries that were sent before the last
\* heartbeat are lost, if none of them was accepted since: they are sent again.
Matched(n, f, last, all) ==
    LET g == IF last > f.match THEN [f EXCEPT !.match = last, !.late = FALSE] ELSE f
    IN IF \/ g.sending = "probe"
          \/ g.sending = "snapshot" /\ g.match >= n.base
          \/ g.sending = "replicate" /\ ((g.late /\ all) \/ g.next <= g.match)
       THEN Sending(g, "replicate", g.match + 1) ELSE g

\* A leader counts votes, of voters that have the log up to the roster.
\* If the follower is to lead next and has accepted everything, it is told to begin.
\* A leader that has missed a change may hear of slots after its stop, which the next voters have chosen.
\* Go: handleAccepted
AcceptedArrives(m) ==
    LET i == m.to
        n == node[i]
        f == IF n.progress[m.from].life = m.life THEN [n.progress[m.from] EXCEPT !.active = TRUE] ELSE Unknown(n, m.from, m.life)
        last == IF n.stop = 0 THEN m.last ELSE Min(m.last, n.stop)
        votes == Counts(n.roster, m.from, m.life)
        voters == IF votes /\ (m.after <= f.match \/ f.match >= n.roster.index) THEN {m.from} ELSE {}
    IN
    /\ MayArrive(m)
    /\ n.role = "leader"
    /\ m.ballot = n.promised
    /\ last <= n.written
    /\ m.from \in Followers(n)
    /\ \E g \in {IF m.after <= f.match THEN Matched(n, f, last, m.after = 0) ELSE f} :
       \E next \in {n.transfer.on /\ votes /\ n.transfer.to \in {None, m.from} /\ g.match >= Last(n)} :
       \E counted \in {[Count(n, voters, Max(m.after, f.match), last) EXCEPT !.progress[m.from] = g,
                           !.transfer.to = IF next THEN m.from ELSE @, !.lease.released = @ \/ (next /\ Lease > 0)]} :
       \E o \in {Advance(i, counted)} :
       Step(i, o.node, << >>, o.sent \cup (IF next THEN {TakeOver(i, m.from, n.promised)} ELSE {}), o.responses)
HandleAccepted == \E m \in messages : m.type = "accepted" /\ AcceptedArrives(m)

-----------------------------------------------------------------------------
\* The oldest batch of i becomes durable, and the messages that wait for it leave.  A proposer has its own promise with it,
\* and a leader its own votes.
\* Go: persist
Persist(i) ==
    /\ node[i].up
    /\ unsynced[i] # << >>
    /\ LET b == Head(unsynced[i])
           d == Fold(disk[i], b.records)
           n == node[i]
           own == \A k \in (Max(n.chosen, d.base) + 1)..Min(Last(d), n.written) : At(d, k).ballot = n.promised
       IN
       /\ disk' = [disk EXCEPT ![i] = d]
       /\ CASE n.role = "preparing" /\ d.promised = n.promised ->
                    \E c \in {CountPromise(i, n, Own(i, n))} :
                        /\ Becomes(i, c.node, b.sends \cup c.sent)
                        /\ unsynced' = [unsynced EXCEPT ![i] =
                                Tail(@) \o (IF c.records = << >> THEN << >> ELSE <<[records |-> c.records, sends |-> {}]>>)]
            [] OTHER ->
                    \E o \in {IF n.role = "leader" /\ own THEN Advance(i, Count(n, Own(i, n), 0, Last(d))) ELSE Outcome(n, {}, {})} :
                        /\ Becomes(i, o.node, b.sends \cup o.sent)
                        /\ unsynced' = [unsynced EXCEPT ![i] =
                                IF o.node.promised = n.promised THEN Tail(@)
                                ELSE Append(Tail(@), [records |-> <<Promised(o.node.promised, n.chosen)>>, sends |-> o.responses])]
    /\ UNCHANGED crashes
=============================================================================
