<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="alice" time="95.000" tests="11" failures="2" errors="3">
 <testsuite name="Build" tests="1" failures="0" errors="0" skipped="0" time="4.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="verdict" value="pass"></property>
   <property name="score" value="1"></property>
   <property name="max_score" value="1"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="Build" classname="Build" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Transfers" tests="2" failures="1" errors="0" skipped="0" time="60.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/transfers.csv"></property>
   <property name="verdict" value="fail"></property>
   <property name="score" value="2.5"></property>
   <property name="max_score" value="10"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="the money of c1 should add up" classname="Transfers" time="0.000"></testcase>
  <testcase name="the balance of item 3 should be as in the expected file" classname="Transfers" time="0.000">
   <failure message="want 80, got 79" type="expected balance">item 3 on n1: 79, n2: 79, want 80&#xA;first difference: n1: want 80, got 79</failure>
  </testcase>
 </testsuite>
 <testsuite name="Repeated, one of two" tests="2" failures="0" errors="0" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/flaky.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="5"></property>
   <property name="max_score" value="5"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="set 1 run 1 the money of c1 should add up" classname="Repeated, one of two" time="0.000"></testcase>
  <testcase name="set 1 run 2 the money of c1 should add up" classname="Repeated, one of two" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Secret" tests="1" failures="1" errors="0" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/secret.csv"></property>
   <property name="verdict" value="fail"></property>
   <property name="score" value="0"></property>
   <property name="max_score" value="20"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="the balance of item 3 should be as in the expected file" classname="Secret" time="0.000">
   <failure message="want 80, got 79" type="expected balance">item 3 on n1: 79, n2: 79, want 80&#xA;first difference: n1: want 80, got 79</failure>
  </testcase>
 </testsuite>
 <testsuite name="Later" tests="1" failures="0" errors="0" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/later.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="3"></property>
   <property name="max_score" value="3"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="Later" classname="Later" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Unclear" tests="2" failures="0" errors="1" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/unclear.csv"></property>
   <property name="verdict" value="unknown"></property>
   <property name="score" value="0"></property>
   <property name="max_score" value="4"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="the money of c1 should add up" classname="Unclear" time="0.000"></testcase>
  <testcase name="n4 should report its state" classname="Unclear" time="0.000">
   <error message="n4 could not be reached" type="invariant reachable">n4 could not be reached</error>
  </testcase>
 </testsuite>
 <testsuite name="Throughput" tests="1" failures="0" errors="1" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/bulk.csv"></property>
   <property name="verdict" value="unknown"></property>
   <property name="score" value="0"></property>
   <property name="max_score" value="4"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="Throughput" classname="Throughput" time="0.000">
   <error message="not run yet" type="unknown">not run yet</error>
  </testcase>
 </testsuite>
 <testsuite name="Speed" tests="1" failures="0" errors="1" skipped="0" time="0.000" timestamp="2026-11-22T10:00:00">
  <properties>
   <property name="testset" value="tests/speed.csv"></property>
   <property name="verdict" value="unknown"></property>
   <property name="score" value="0"></property>
   <property name="max_score" value="6"></property>
   <property name="containment" value="own pid, mount and network namespaces"></property>
  </properties>
  <testcase name="Speed" classname="Speed" time="0.000">
   <error message="the disk was full" type="unknown">Not graded. This is not a result of 0 points.&#xA;&#xA;the disk was full</error>
  </testcase>
 </testsuite>
</testsuites>
