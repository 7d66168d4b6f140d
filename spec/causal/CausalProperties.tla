-------------------------- MODULE CausalProperties --------------------------
(***************************************************************************)
(* What holds of Causal: invariants, that it refines CausalStore, and, if  *)
(* nodes crash only so often and all else is fair, that in the end all     *)
(* living nodes show the same.                                             *)
(***************************************************************************)
EXTENDS Causal

\* For the models.
Op(session, node, kind, key) == [session |-> session, node |-> node, kind |-> kind, key |-> key]

\* The writes that a vector has.
Named(v) == {k \in DOMAIN made : Has(v, made[k])}
Durable == {k \in DOMAIN made : Has(disk[made[k].node].seen, made[k])}

Abstract == INSTANCE CausalStore WITH
    writes <- [k \in Durable |-> [past |-> Named(made[k].past),
                                  place |-> Total(made[k].past, Cardinality(Nodes)) * Cardinality(Nodes) + made[k].node]],
    shown <- [n \in Nodes |-> Named(disk[n].seen)],
    seen <- [s \in Sessions |-> Named(token[s])]

RefinesCausalStore == Abstract!Spec

-----------------------------------------------------------------------------
\* Invariants

\* A node that runs shows what is durable, and nothing else.
ShownIsDurable == \A n \in Nodes : up[n] => shown[n] = disk[n]

\* What a client was told is durable, and its session has it.
ToldIsKept == \A k \in DOMAIN Ops : status[k] = "told" /\ Ops[k].kind # "read" => k \in Durable \cap Named(token[Ops[k].session])

\* No node has a write without all that it depends on.
Closed == \A n \in Nodes : \A k \in Named(disk[n].seen) : Covers(disk[n].seen, made[k].past)

\* The values of a node follow from its vector: those that no write in it has replaced.
ValuesFollow ==
    \A n \in Nodes : {v.value : v \in disk[n].values} = UNION {Abstract!Values(Named(disk[n].seen), Ops[k].key) : k \in DOMAIN Ops}

\* Logs and messages have their sizes, and a deletion is kept only in the log.
Bounded ==
    /\ \A n \in Nodes : Cardinality(disk[n].log) <= LogSize /\ Len(held[n]) <= HoldSize /\ \A v \in disk[n].values : v.value # 0
    /\ \A m \in messages :
         /\ m.body.type = "updates" => Cardinality(m.body.updates) <= PerMessage
         /\ m.body.type = "part" => Cardinality(m.body.values) <= PerMessage

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing, and nodes crash at most MaxCrashes  *)
(* times: so every run has a tail without faults.  In it records become    *)
(* durable, timers fire, nodes that are not Dead recover, and messages     *)
(* arrive between a living node and those to which it gossips.  Updates    *)
(* need arrive only after a digest has asked for them.                     *)
(*                                                                         *)
(* The models suspect only Dead nodes: the timers of a transfer are longer *)
(* than a round trip in the end.  Parts are strongly fair, because a late  *)
(* first part of a Dead node may keep a node busy again and again.         *)
(***************************************************************************)
Living == Nodes \ Dead
Between(m, n, p) == m.from = n /\ m.to = p

\* Updates of p for n count as an answer once n has sent a digest of all that it has.
IsAnswer(m, n, p) == Between(m, p, n) /\ m.body.type = "updates" /\ Envelope(n, p, Digest(Accepted(n))) \in messages

Fairness ==
    /\ \A n \in Living : WF_vars(Persist(n)) /\ WF_vars(Flush(n)) /\ WF_vars(Recover(n)) /\ WF_vars(GiveUp(n))
    /\ \A l \in Gossips \cap (Living \X Living) :
         /\ SF_vars(Gossip(l[1], l[2]))
         /\ WF_vars(\E m \in messages : Between(m, l[1], l[2]) /\ (DigestArrives(m) \/ FetchArrives(m)))
         /\ WF_vars(\E m \in messages : IsAnswer(m, l[1], l[2]) /\ Covers(Accepted(l[1]), m.body.after) /\ UpdatesArrive(m))
         /\ SF_vars(\E m \in messages : Between(m, l[2], l[1]) /\ PartArrives(m))

FairSpec == Spec /\ Fairness

\* In the end a living node shows all that the living nodes show to which it gossips.  Where all gossip to all, they show
\* the same, and without Dead nodes that is all writes.
Converges ==
    <>[](\A l \in Gossips \cap (Living \X Living) :
           LET r == shown[l[1]]
               o == shown[l[2]]
           IN up[l[1]] /\ up[l[2]] /\ Covers(r.seen, o.seen) /\ (r.seen = o.seen => r.values = o.values))
=============================================================================
