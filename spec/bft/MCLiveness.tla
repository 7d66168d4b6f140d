----------------------------- MODULE MCLiveness -----------------------------
(* The rules never block a view: if correct nodes time out whenever they may, *)
(* a view is notarized, or is nullified without the help of faulty nodes.     *)
EXTENDS Simplex

Fair == Spec /\ \A n \in Node \ Faulty : WF_vars(Nullify(n, 1))
ViewEnds ==
  <>((\E b \in Digest : Notarized(1, b)) \/ \A n \in Node \ Faulty : 1 \in nullify[n])
=============================================================================
