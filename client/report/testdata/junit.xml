<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="sample.csv" time="2.500" tests="17" failures="5" errors="1">
 <testsuite name="Set 1" tests="16" failures="5" errors="0" skipped="0" time="2.500" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="sample.csv"></property>
   <property name="verdict" value="fail"></property>
   <property name="score" value="0"></property>
   <property name="max_score" value="3"></property>
   <property name="containment" value="user 60000, a /proc of its own; missing: a network namespace (it was refused)"></property>
   <property name="setting" value="4 nodes in 2 clusters, 20 items with a balance of 10; strict rules; order conflict, fault pause"></property>
  </properties>
  <testcase name="n1 should hold no lock at the end" classname="sample.csv: Set 1" time="0.000">
   <failure message="locks on n1: 1 left, want 0 at the end (items 3)" type="invariant clean end">locks on n1: 1 left, want 0 at the end (items 3)</failure>
  </testcase>
  <testcase name="the balance of item 3 should follow from the answers" classname="sample.csv: Set 1" time="0.000">
   <failure message="item 3 on n1,n2: 79, want 80 (100 at the start, -20 by committed transfers): balances must match the committed transfers; touched by lines 3, 5" type="invariant balance">item 3 on n1,n2: 79, want 80 (100 at the start, -20 by committed transfers): balances must match the committed transfers; touched by lines 3, 5&#xA;first difference: item 3 on n1: want 80, got 79</failure>
  </testcase>
  <testcase name="the money of c1 should add up" classname="sample.csv: Set 1" time="0.000">
   <failure message="the items of c1 add up to 169 on n1, want 170 (-1), with every committed transfer counted on both sides" type="invariant money">the items of c1 add up to 169 on n1, want 170 (-1), with every committed transfer counted on both sides</failure>
  </testcase>
  <testcase name="the balance of item 3 on n1, n2 should be right" classname="sample.csv: Set 1" time="0.000">
   <failure message="item 3 on n1: want 80 (n1 is live and c1 has a majority, so it has applied everything), got 79; n2: want 80 (n2 is live and c1 has a majority, so it has applied everything), got 79; touched by lines 3… (3 more bytes)" type="oracle balance">item 3 on n1: want 80 (n1 is live and c1 has a majority, so it has applied everything), got 79; n2: want 80 (n2 is live and c1 has a majority, so it has applied everything), got 79; touched by lines 3, 5&#xA;first difference: n1: want 80, got 79</failure>
  </testcase>
  <testcase name="the balance of item 3 should be as in the expected file" classname="sample.csv: Set 1" time="0.000">
   <failure message="want 80, got 79" type="expected balance">balance of item 3: expected 80, got 79 on n1 and n2</failure>
  </testcase>
  <testcase name="the live nodes of a cluster should agree (c1)" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of every item should be 0 or more" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="n2 should have no lock or open transfer at the end" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="one order of the commands should explain all answers" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the outcome of line 1 should be right" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the read in line 2 should return the right balance" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the outcome of line 3 should be right" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the outcome of line 5 should be right" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the read in line 6 should return the right balance" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of c2 should be right" classname="sample.csv: Set 1" time="0.000"></testcase>
  <testcase name="the outcome of line 5 should be as in the expected file" classname="sample.csv: Set 1" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Set 7" tests="1" failures="0" errors="1" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="sample.csv"></property>
   <property name="verdict" value="unknown"></property>
   <property name="score" value="0"></property>
   <property name="max_score" value="1"></property>
   <property name="containment" value="user 60000, a /proc of its own; missing: a network namespace (it was refused)"></property>
   <property name="setting" value="4 nodes in 2 clusters, 20 items with a balance of 10; strict rules; order conflict, fault pause"></property>
  </properties>
  <testcase name="Set 7" classname="sample.csv: Set 7" time="0.000">
   <error message="skipped" type="unknown">Set 7: unknown, 0 of 1 points&#xA;&#xA;skipped</error>
  </testcase>
 </testsuite>
</testsuites>
