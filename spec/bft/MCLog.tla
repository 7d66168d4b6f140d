-------------------------------- MODULE MCLog --------------------------------
(* Simplex refines ReplicatedLog. A block's digest stands for its command, a  *)
(* block counts as a proposal whoever creates it, and the log is the longest  *)
(* one of any node. Responses and reads belong to bft/group, not to the core. *)
EXTENDS Simplex, FiniteSets, TLC

Quorums == {Q \in SUBSET Node : Cardinality(Q) = 3}
Correct == Permutations(Node \ Faulty)

Committed == UNION {log[n] : n \in Node}
At(k) == CHOOSE e \in Committed : Cardinality({d \in Committed : d[1] < e[1]}) = k
Log == INSTANCE ReplicatedLog WITH
  Commands <- Digest, Reads <- {}, InitLog <- <<>>,
  log <- [k \in 1..Cardinality(Committed \ {<<0, 0>>}) |-> At(k)[2]],
  proposed <- [c \in Digest |-> Cardinality({e \in parent : e[2] = c})],
  refused <- [c \in Digest |-> 0], applied <- [c \in Digest |-> 0], read <- <<>>
\* This is Log!Spec. The first disjunct only saves TLC from evaluating the map.
Refinement == Log!Init /\ [][UNCHANGED <<log, parent>> \/ [Log!Next]_(Log!vars)]_vars

\* Two blocks can be rivals, a chain or a fork. Nullifying the last view has no
\* effect, and one node stands for all that commit: Proof.tla has Agreement.
Bounded ==
  /\ Cardinality(parent) <= 2
  /\ \A n \in Node : 2 \notin nullify[n]
  /\ Cardinality({n \in Node : log[n] # {}}) <= 1
=============================================================================
