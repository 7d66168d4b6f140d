------------------------- MODULE EventualProperties -------------------------
(***************************************************************************)
(* What holds of Eventual: types, invariants, that it refines MultiValue,  *)
(* and, if nodes crash only so often and all else is fair, that in the end *)
(* all owners have the same siblings and no tombstones.                    *)
(***************************************************************************)
EXTENDS Eventual

\* For models: what a client asks.  A write follows the read whose context it has.
Op(kind, node, key, context, after, suspects) ==
    [kind |-> kind, node |-> node, key |-> key, context |-> context, after |-> after \cup ({context} \ {0}), suspects |-> suspects]

OfKind(kinds) == {k \in DOMAIN Ops : Ops[k].kind \in kinds}
Writes == OfKind({"put", "delete"})
Done == {k \in DOMAIN Ops : status[k] = "done"}
DoneReads == Done \cap OfKind({"read"})
Values(siblings) == {s.value : s \in siblings}

\* The siblings that the clients of some writes have seen and replaced.
Replaced(writes) == UNION {found[Ops[k].context].live : k \in {k \in writes \cap Writes : Ops[k].context # 0}}
\* The values that need not be there, since some client has asked to replace them.
Replaceable == Values(Replaced({k \in DOMAIN Ops : status[k] # "waiting"}))

\* The disks that have a sibling, and those that know that it was replaced.
Having(s) == {n \in Nodes : s \in disk[n].entries[Ops[s.value].key].live}
Burying(s) == {n \in Nodes \ Having(s) : s.dot \in Get(disk[n], Ops[s.value].key).seen}

\* What all disks know together.
Stored == UNION {disk[n].entries[k].live : n \in Nodes, k \in Keys}
Truth == {s \in Stored : Burying(s) = {}}
Known == UNION {Get(disk[n], k).seen : n \in Nodes, k \in Keys}

-----------------------------------------------------------------------------
\* Types

Dots == Nodes \X (1..Len(Ops))
IsEntry(e) == e.seen \subseteq Dots /\ \A s \in e.live : s.dot \in e.seen /\ s.value \in OfKind({"put"})
IsData(d) ==
    /\ d.version + 1 \in DOMAIN Rings /\ d.waiting \in BOOLEAN /\ d.count \in 0..Len(Ops)
    /\ \A k \in Keys : IsEntry(Get(d, k)) /\ d.entries[k].seen \cap d.covered = {}

TypeOK ==
    /\ up \in [Nodes -> BOOLEAN]
    /\ \A n \in Nodes :
         /\ IsData(disk[n]) /\ IsData(Data(n))
         /\ \A r \in requests[n] : IsEntry(r.entry) /\ r.asked \cup r.heard \cup r.have \subseteq Nodes
         /\ moves[n].handed \subseteq moves[n].told /\ moves[n].told \cup moves[n].sources \subseteq Nodes
    /\ \A m \in messages : {m.from, m.to} \subseteq Nodes /\ (m.body.type \in {"put", "got"} => IsEntry(m.body.entry))
    /\ status \in [DOMAIN Ops -> {"waiting", "asked", "done", "failed"}]
    /\ crashes \in 0..MaxCrashes

-----------------------------------------------------------------------------
\* Invariants

\* An acknowledged value is on W disks, and no disk takes it for replaced, until a client that has seen it replaces it.
NothingIsLost ==
    \A k \in (Done \cap OfKind({"put"})) \ Replaceable : \E s \in Truth : s.value = k /\ Cardinality(Having(s)) >= W

\* W disks know for ever that the values are gone which an acknowledged write has replaced.
NothingReturns == \A s \in Replaced(Done) : Cardinality(Burying(s)) >= W

\* With R + W > N, a read reflects every write that was acknowledged before it was asked.
ReadsSeeWrites ==
    Strict => \A k \in DoneReads :
        /\ {j \in earlier[k] \cap OfKind({"put"}) : Ops[j].key = Ops[k].key} \subseteq Values(found[k].live) \cup Replaceable
        /\ found[k].live \cap Replaced(earlier[k]) = {}

\* If also two read quorums meet, a read does not go back behind the values of an earlier one.
ReadsSeeReads ==
    Strict /\ 2 * R > N => \A k \in DoneReads : \A j \in {j \in earlier[k] \cap DoneReads : Ops[j].key = Ops[k].key} :
        /\ Values(found[j].live) \subseteq Values(found[k].live) \cup Replaceable
        /\ found[k].live \cap Replaced(Values(found[j].live)) = {}

-----------------------------------------------------------------------------
\* Refinement

LiveDots == {s.dot : s \in Truth}
Abstract == INSTANCE MultiValue WITH live <- LiveDots, gone <- Known \ LiveDots
RefinesMultiValue == Abstract!Spec

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing, and nodes crash at most MaxCrashes  *)
(* times: so every run has a tail without faults.  In it messages arrive   *)
(* that are not Lost, records become durable, timers fire and nodes that   *)
(* are down recover.  A node takes no input while it waits for its disk,   *)
(* so inputs need strong fairness.                                         *)
(***************************************************************************)
Fairness ==
    /\ \A n \in Nodes : WF_vars(Persist(n)) /\ WF_vars(Recover(n))
    /\ \A l \in Links : SF_vars(Offer(l[1], l[2]))
    /\ SF_vars(HandleRoot) /\ SF_vars(HandlePull) /\ SF_vars(HandleSums) /\ SF_vars(HandlePage) /\ SF_vars(HandleDone)
    /\ SF_vars(HandleRing) /\ SF_vars(HandleOutdated)

FairSpec == Spec /\ Fairness

Latest == CHOOSE v \in {disk[n].version : n \in Nodes} : \A n \in Nodes : disk[n].version <= v

\* In the end all owners serve the latest ring, and have the siblings that no write has replaced.
Converges ==
    <>[](\A n \in Owners(Latest) :
            up[n] /\ disk[n].version = Latest /\ ~disk[n].waiting /\ UNION {disk[n].entries[k].live : k \in Keys} = Truth)

\* In the end no owner has a tombstone.
TombstonesGo == <>[](\A n \in Owners(Latest), k \in Keys : disk[n].entries[k].seen = {})

\* Other nodes drop what they have.  The network may bring them an old hint again and again.
HintsGo == \A n \in Nodes : []<>(~Holds(n, disk[n]))
=============================================================================
