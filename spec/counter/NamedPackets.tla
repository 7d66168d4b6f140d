---------------------------- MODULE NamedPackets ----------------------------
\* Named.tla in the steps that the Go code takes. Its action Sync is divided into
\* a handshake and packets, which may be late, repeated or carry only a part of
\* the stream. A node changes its memory first and its disk later, and a crash
\* may keep a part of a write. The rules for epochs, members and rights are the
\* operators of Named.tla.
EXTENDS Named

CONSTANTS Slots,        \* each holds one packet in flight
          Crashing,     \* the nodes that may crash
          Restores,     \* whether the victim may restart on a copy of its disk
          MaxDeliveries,
          MaxSessions,  \* that an incarnation opens with one peer
          Overlap       \* whether other nodes act before a node's changes are durable

VARIABLES batch,       \* the state that each node is writing, or has written last
          disk,        \* its durable state
          network,     \* the packet in each slot
          deliveries
ofDisks == <<batch, disk, spare, starts, sold>>
allVars == <<vars, batch, disk, network, deliveries>>

NoPacket == [to |-> 0]
NoToken == <<0, 0>>

\* A node has these fields besides those of Named.tla:
\*   opened     how many sessions it has opened with each peer
\*   echo       the token of the last packet from each peer
\*   copies     the states of the counter in its unsent responses
\*   confirmed  the sales that those responses confirm
Started(s, incarnation) ==
    [id |-> s.id, incarnation |-> incarnation, start |-> incarnation, stale |-> s.stale,
     epoch |-> s.epoch, closed |-> s.closed, final |-> s.final, target |-> 0,
     roster |-> s.roster, reports |-> NoReports, known |-> s.known,
     session |-> [m \in Nodes |-> 0], opened |-> [m \in Nodes |-> 0], echo |-> [m \in Nodes |-> NoToken],
     copies |-> {}, confirmed |-> {}]

\* A token names a session. The code uses a range of packet numbers for that.
Token(s, m) == <<s.incarnation, s.opened[m]>>

\* What the disk and the packets get of a state.
Written(s) == [s EXCEPT !.target = 0, !.reports = NoReports, !.copies = @ \ {s.known}]

\* A node on an empty disk.
First(n) == Started([Initial(n) EXCEPT !.closed = 0, !.final = 0, !.known = {}], 1)

PacketsInit ==
    /\ node = [n \in Nodes |-> First(n)]
    /\ disk = [n \in Nodes |-> Written(First(n))] /\ batch = disk /\ spare = disk[Victim]
    /\ network = [slot \in Slots |-> NoPacket]
    /\ starts = 1 /\ gifts = 0 /\ deliveries = 0 /\ sold = {}

\* Without Overlap, a model has far fewer states.
IsDurable(n) == Written(node[n]) = disk[n] /\ batch[n] = disk[n] /\ node[n].copies = {}
MayAct(n) == Overlap \/ (batch[n] = disk[n] /\ \A m \in Nodes \ {n} : IsDurable(m))

\* Node n changes only its memory.
Becomes(n, s) == MayAct(n) /\ node' = [node EXCEPT ![n] = s] /\ UNCHANGED <<ofDisks, network>>
KeepsCounts == UNCHANGED <<gifts, deliveries>>

-----------------------------------------------------------------------------
\* Rights and members.

Deliver(n) ==
    /\ Ready(node[n]) /\ deliveries < MaxDeliveries
    /\ Becomes(n, Move(node[n], Nobody, Self(node[n])))
    /\ deliveries' = deliveries + 1 /\ UNCHANGED gifts

Spend(n) ==
    /\ Ready(node[n]) /\ Rights(node[n], Self(node[n])) > 0
    /\ Becomes(n, Move(node[n], Self(node[n]), Nobody)) /\ KeepsCounts

Transfer(n, m) == MayAct(n) /\ node[n].session[m] # 0 /\ Give(n, m) /\ UNCHANGED <<batch, disk, network, deliveries>>

Take(n, holder) == MayAct(n) /\ Inherit(n, holder) /\ UNCHANGED <<batch, disk, network, deliveries>>

Request(n, m, status) ==
    /\ <<n, m, status>> \in Changes /\ Runs(node[n]) /\ node[n].roster[m] < status
    /\ Becomes(n, SetRoster(node[n], [node[n].roster EXCEPT ![m] = status])) /\ KeepsCounts

SalesOf(s, writer) == {u \in s.known : u.writer = writer /\ u.to = Nobody}

\* Only an active member confirms the sales of a peer.
Respond(n, m) ==
    LET s == node[n]
        sales == IF Ready(s) THEN SalesOf(s, <<m, s.session[m]>>) ELSE {}
    IN /\ Runs(s) /\ m \in Members(s) \ {n}
       /\ Becomes(n, [s EXCEPT !.copies = @ \cup {s.known}, !.confirmed = @ \cup sales]) /\ KeepsCounts

ConfirmAlone(n) ==
    LET s == node[n]
    IN /\ Ready(s) /\ Members(s) = {n}
       /\ Becomes(n, [s EXCEPT !.confirmed = @ \cup SalesOf(s, Self(s))]) /\ KeepsCounts

-----------------------------------------------------------------------------
\* Packets. One has all that its sender knows, although the code may send less.

\* A packet is made from the durable state. It takes the place of another one,
\* which is lost.
Send(n, m, slot) ==
    LET s == disk[n]
    IN /\ n # m /\ MayAct(n) /\ (Overlap \/ IsDurable(n))
       /\ (Runs(s) /\ m \in Members(s)) \/ s.roster[m] >= Evicted
       /\ network' = [network EXCEPT ![slot] =
            [id |-> n, to |-> m, incarnation |-> s.incarnation, token |-> Token(s, m), echo |-> s.echo[m],
             roster |-> s.roster, epoch |-> s.epoch, closed |-> s.closed, known |-> s.known, copies |-> s.copies]]
       /\ UNCHANGED <<node, ofDisks>> /\ KeepsCounts

Carried(p) == {{}, p.known} \cup p.copies

\* The recipient listens to no former member.
IsHeard(p) == p.to # 0 /\ node[p.to].roster[p.id] < Evicted
IsDismissal(p) == p.roster[p.to] >= Evicted

Dismiss(slot) ==
    LET p == network[slot]
        s == node[p.to]
    IN /\ IsHeard(p) /\ IsDismissal(p)
       /\ Becomes(p.to, SetRoster(s, [s.roster EXCEPT ![p.to] = Max(@, p.roster[p.to])])) /\ KeepsCounts

Learn(slot) ==
    LET p == network[slot]
        s == node[p.to]
    IN /\ IsHeard(p) /\ ~IsDismissal(p) /\ ~s.stale
       /\ Becomes(p.to, SetRoster(s, [n \in Nodes |-> Max(s.roster[n], p.roster[n])])) /\ KeepsCounts

IsFromPeer(p) == IsHeard(p) /\ ~IsDismissal(p) /\ Runs(node[p.to]) /\ p.id \in Members(node[p.to])

\* A packet from another incarnation opens a session.
Open(slot) ==
    LET p == network[slot]
        s == node[p.to]
    IN /\ IsFromPeer(p) /\ p.incarnation # s.session[p.id] /\ s.opened[p.id] < MaxSessions
       /\ Becomes(p.to, [s EXCEPT !.session[p.id] = p.incarnation, !.opened[p.id] = @ + 1,
                                  !.echo[p.id] = p.token, !.reports[p.id] = Silent])
       /\ KeepsCounts

Echo(slot) ==
    LET p == network[slot]
        s == node[p.to]
    IN /\ IsFromPeer(p) /\ p.incarnation = s.session[p.id]
       /\ Becomes(p.to, [s EXCEPT !.echo[p.id] = p.token]) /\ KeepsCounts

\* Only a packet that echoes the current session counts, and only with its roster.
IsCurrent(p) ==
    LET s == node[p.to]
    IN /\ IsFromPeer(p) /\ p.incarnation = s.session[p.id] /\ p.echo = Token(s, p.id)
       /\ \A n \in Nodes : s.roster[n] >= p.roster[n]

\* The node merges the counter from the stream, a request or a response, or none.
ReceivePart(slot) ==
    LET p == network[slot]
        s == node[p.to]
    IN /\ IsCurrent(p)
       /\ \E copy \in Carried(p) : Becomes(p.to, [Merge(s, [p EXCEPT !.known = copy]) EXCEPT !.reports = s.reports])
       /\ KeepsCounts

\* The packet completes the stream, so its report counts.
ReceiveAll(slot) ==
    LET p == network[slot]
    IN /\ IsCurrent(p) /\ p.roster = node[p.to].roster
       /\ Becomes(p.to, Merge(node[p.to], p)) /\ KeepsCounts

-----------------------------------------------------------------------------
\* Disks.

\* A node advances only at the end of a batch. So no update of a batch rests on
\* a final epoch or a completed change that a crash could take from the batch.
Flush(n) ==
    LET s == Advance(node[n])
    IN /\ MayAct(n) /\ batch[n] = disk[n]
       /\ batch' = [batch EXCEPT ![n] = Written(s)]
       /\ node' = [node EXCEPT ![n] = [s EXCEPT !.copies = {}]]
       /\ UNCHANGED <<disk, spare, starts, sold, network>> /\ KeepsCounts

Persist(n) ==
    /\ disk' = [disk EXCEPT ![n] = batch[n]]
    /\ sold' = sold \cup batch[n].confirmed
    /\ UNCHANGED <<node, batch, spare, starts, network>> /\ KeepsCounts

StartsOn(n, kept) ==
    LET s == Started(kept, starts + 1)
    IN /\ starts < MaxStarts /\ starts' = starts + 1
       /\ Overlap \/ \A m \in Nodes \ {n} : IsDurable(m)
       /\ node' = [node EXCEPT ![n] = s] /\ batch' = [batch EXCEPT ![n] = s] /\ disk' = [disk EXCEPT ![n] = s]
       /\ UNCHANGED <<sold, network>> /\ KeepsCounts

\* A batch has the epoch first, then the counter, and then the rest.
Crash(n) == n \in Crashing /\ StartsOn(n, disk[n]) /\ UNCHANGED spare
CrashAfterEpoch(n) == n \in Crashing /\ StartsOn(n, [disk[n] EXCEPT !.epoch = batch[n].epoch]) /\ UNCHANGED spare
CrashAfterCounter(n) ==
    n \in Crashing /\ StartsOn(n, [disk[n] EXCEPT !.epoch = batch[n].epoch, !.known = batch[n].known]) /\ UNCHANGED spare

Backup ==
    /\ Restores /\ starts < MaxStarts /\ MayAct(Victim)
    /\ spare' = Started(disk[Victim], 1)
    /\ UNCHANGED <<node, batch, disk, starts, sold, network>> /\ KeepsCounts

Restore == Restores /\ StartsOn(Victim, spare) /\ spare' = Started(disk[Victim], 1)

PacketsNext ==
    \/ \E n \in Nodes : \/ Deliver(n) \/ Spend(n) \/ ConfirmAlone(n) \/ Flush(n) \/ Persist(n)
                        \/ Crash(n) \/ CrashAfterEpoch(n) \/ CrashAfterCounter(n)
    \/ \E n, m \in Nodes : Transfer(n, m) \/ Respond(n, m)
    \/ \E n \in Nodes, holder \in Nodes \X (1..MaxStarts) : Take(n, holder)
    \/ \E n, m \in Nodes, status \in {Joining, Leaving, Evicted} : Request(n, m, status)
    \/ \E n, m \in Nodes, slot \in Slots : Send(n, m, slot)
    \/ \E slot \in Slots : Dismiss(slot) \/ Learn(slot) \/ Open(slot) \/ Echo(slot) \/ ReceivePart(slot) \/ ReceiveAll(slot)
    \/ Backup \/ Restore

PacketsSpec == PacketsInit /\ [][PacketsNext]_allVars

-----------------------------------------------------------------------------
\* For models: a node of Named.tla at first, which is settled and knows of one item.
Stocked(n) ==
    LET s == Initial(n)
        IsPeer(m) == m # n /\ {m, n} \subseteq Founders
    IN [Started(s, 1) EXCEPT !.target = s.target, !.reports = s.reports,
                             !.session = [m \in Nodes |-> IF IsPeer(m) THEN 1 ELSE 0],
                             !.echo = [m \in Nodes |-> IF IsPeer(m) THEN <<1, 0>> ELSE NoToken]]
=============================================================================
