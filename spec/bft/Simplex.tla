------------------------------- MODULE Simplex -------------------------------
(* The voting rules of Simplex (Chan and Pass, TCC 2023). A block is a pair   *)
(* <<view, digest>>. The variables hold the durable votes of correct nodes.   *)
(* Faulty nodes have no actions: they count as having signed everything.      *)
(* Nothing here depends on leaders, clocks or the delivery of messages.       *)
EXTENDS Naturals

CONSTANTS Node, Faulty, Quorum, View, Digest
ASSUME Faulty \subseteq Node
ASSUME Quorum \subseteq SUBSET Node
ASSUME \A P, Q \in Quorum : \E n \in Node : n \in P /\ n \in Q /\ n \notin Faulty
ASSUME View \subseteq Nat /\ 0 \in View
ASSUME Digest \subseteq Nat /\ 0 \in Digest

VARIABLES
  parent,     \* <<v, b, p, a>>: the block <<v, b>> names <<p, a>> as its parent
  chain,      \* <<v, b, u, a>>: <<u, a>> is <<v, b>> or one of its ancestors
  notarize, nullify, finalize,  \* the votes of each node
  log         \* the blocks that each node has ever committed
vars == <<parent, chain, notarize, nullify, finalize, log>>

Block == View \X Digest
TypeOK ==
  /\ parent \subseteq View \X Digest \X View \X Digest
  /\ chain \subseteq View \X Digest \X View \X Digest
  /\ notarize \in [Node -> SUBSET Block]
  /\ nullify \in [Node -> SUBSET View]
  /\ finalize \in [Node -> SUBSET Block]
  /\ log \in [Node -> SUBSET Block]

\* The genesis block <<0, 0>> is notarized.
Init ==
  /\ parent = {} /\ chain = {<<0, 0, 0, 0>>}
  /\ notarize = [n \in Node |-> {<<0, 0>>}]
  /\ nullify = [n \in Node |-> {}]
  /\ finalize = [n \in Node |-> {}]
  /\ log = [n \in Node |-> {}]

Notarized(v, b) == \E Q \in Quorum : \A n \in Q \ Faulty : <<v, b>> \in notarize[n]
Nullified(v)    == \E Q \in Quorum : \A n \in Q \ Faulty : v \in nullify[n]
Finalized(v, b) == \E Q \in Quorum : \A n \in Q \ Faulty : <<v, b>> \in finalize[n]
Chain(v, b) == {<<e[3], e[4]>> : e \in {e \in chain : e[1] = v /\ e[2] = b}}

\* Any node creates a block. The last guard says that hashes do not collide.
\* Go: propose
Propose(v, b, p, a) ==
  /\ p < v
  /\ <<p, a, p, a>> \in chain
  /\ <<v, b, v, b>> \in chain => <<v, b, p, a>> \in parent
  /\ parent' = parent \cup {<<v, b, p, a>>}
  /\ chain' = chain \cup {<<v, b, v, b>>} \cup {<<v, b, e[1], e[2]>> : e \in Chain(p, a)}
  /\ UNCHANGED <<notarize, nullify, finalize, log>>

\* Go: notarize
Notarize(n, v, b, p, a) ==
  /\ <<v, b, p, a>> \in parent
  /\ \A e \in notarize[n] : e[1] = v => e[2] = b
  /\ Notarized(p, a)
  /\ \A u \in View : p < u /\ u < v => Nullified(u)
  /\ notarize' = [notarize EXCEPT ![n] = @ \cup {<<v, b>>}]
  /\ UNCHANGED <<parent, chain, nullify, finalize, log>>

\* Go: nullify
Nullify(n, v) ==
  /\ \A e \in finalize[n] : e[1] # v
  /\ nullify' = [nullify EXCEPT ![n] = @ \cup {v}]
  /\ UNCHANGED <<parent, chain, notarize, finalize, log>>

\* Go: finalize
Finalize(n, v, b) ==
  /\ Notarized(v, b)
  /\ v \notin nullify[n]
  /\ finalize' = [finalize EXCEPT ![n] = @ \cup {<<v, b>>}]
  /\ UNCHANGED <<parent, chain, notarize, nullify, log>>

\* Go: commit
Commit(n, v, b) ==
  /\ Finalized(v, b)
  /\ log' = [log EXCEPT ![n] = @ \cup Chain(v, b)]
  /\ UNCHANGED <<parent, chain, notarize, nullify, finalize>>

\* A node skips to a block that some correct node has committed.
\* Go: compact
Compact(n, v, b) ==
  /\ \E m \in Node : <<v, b>> \in log[m]
  /\ log' = [log EXCEPT ![n] = @ \cup Chain(v, b)]
  /\ UNCHANGED <<parent, chain, notarize, nullify, finalize>>

Next ==
  \/ \E v, p \in View, b, a \in Digest : Propose(v, b, p, a)
  \/ \E n \in Node \ Faulty, v, p \in View, b, a \in Digest : Notarize(n, v, b, p, a)
  \/ \E n \in Node \ Faulty, v \in View \ {0} : Nullify(n, v)
  \/ \E n \in Node \ Faulty, v \in View \ {0}, b \in Digest : Finalize(n, v, b)
  \/ \E n \in Node \ Faulty, v \in View, b \in Digest : Commit(n, v, b)
  \/ \E n \in Node \ Faulty, v \in View, b \in Digest : Compact(n, v, b)

Spec == Init /\ [][Next]_vars

\* In the order of views, one of any two logs is a prefix of the other.
Agreement ==
  \A n, m \in Node : \A <<u, a>> \in log[n], <<v, b>> \in log[m] :
    /\ u <= v => <<u, a>> \in log[m]
    /\ u = v => a = b
=============================================================================
