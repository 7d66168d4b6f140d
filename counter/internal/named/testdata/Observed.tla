------------------------------ MODULE Observed ------------------------------
\* NamedPackets.tla with observations, for spec_test.go. An observation changes
\* nothing, and is enabled only if the spec's state is that of the Go code.
EXTENDS NamedPackets, Sequences

AllChanges == Nodes \X Nodes \X {Joining, Leaving, Evicted}
AllSlots == 1..96

\* The cells that sum up a set of updates, without those whose amount is 0.
Cells(known, folded) ==
    LET Slot(u, holder) == IF u.epoch < folded THEN <<0, Nobody, holder>> ELSE <<u.epoch, u.writer, holder>>
        slots == {Slot(u, u.from) : u \in known} \cup {Slot(u, u.to) : u \in known}
        Amount(s) == Cardinality({u \in known : u.to = s[3] /\ Slot(u, u.to) = s})
                     - Cardinality({u \in known : u.from = s[3] /\ Slot(u, u.from) = s})
    IN {c \in {<<s[1], s[2], s[3], Amount(s)>> : s \in {s \in slots : s[3] # Nobody}} : c[4] # 0}

Elements(list) == {list[i] : i \in DOMAIN list}
SumsUp(counter, known) == Elements(counter.cells) = Cells(known, counter.folded)

ObserveNode(n, code) ==
    LET s == node[n]
        peers == IF n \in Members(s) THEN Members(s) \ {n} ELSE {}
    IN /\ code.stale = s.stale
       /\ code.epoch = s.epoch /\ code.closed = s.closed /\ code.final = s.final /\ code.target = s.target
       /\ code.roster = s.roster
       /\ Elements(code.peers) = {<<m, s.session[m], s.reports[m].epoch, s.reports[m].closed>> : m \in peers}
       /\ SumsUp(code.counter, s.known)
       /\ UNCHANGED allVars

ObservePacket(slot, code) ==
    LET p == network[slot]
    IN /\ code.sender = Self(p) /\ code.epoch = p.epoch /\ code.closed = p.closed
       /\ \A counter \in Elements(code.counters) : \E copy \in Carried(p) : SumsUp(counter, copy)
       /\ UNCHANGED allVars

ObserveDismissal(slot, status) ==
    /\ network[slot].roster[network[slot].to] = status
    /\ UNCHANGED allVars

\* The clients of one incarnation have been told of so many sales.
ObserveSales(writer, count) ==
    /\ count <= Cardinality({u \in sold : u.writer = writer})
    /\ UNCHANGED allVars

Replicas == Nat \X Nat
Counters == [folded : Nat, cells : Seq(Nat \X Replicas \X Replicas \X Int)]
NodeStates == [stale : BOOLEAN, epoch : Nat, closed : Nat, final : Nat, target : Nat,
               roster : Seq(Nat), peers : Seq(Seq(Nat)), counter : Counters]
Packets == [sender : Replicas, epoch : Nat, closed : Nat, counters : Seq(Counters)]

ObservedNext ==
    \/ PacketsNext
    \/ \E n \in Nodes, code \in NodeStates : ObserveNode(n, code)
    \/ \E slot \in Slots, code \in Packets : ObservePacket(slot, code)
    \/ \E slot \in Slots, status \in Nat : ObserveDismissal(slot, status)
    \/ \E writer \in Replicas, count \in Nat : ObserveSales(writer, count)

SalesAreCovered == Cardinality(sold) <= deliveries
=============================================================================
