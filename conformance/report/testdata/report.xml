<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="MIR conformance: a cluster of 3 nodes, a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)" tests="9" failures="3" errors="0" skipped="3" time="151.300">
 <testsuite id="0" name="claim-schema" package="mir.conformance" tests="2" failures="1" errors="0" skipped="0" time="0.043" timestamp="2026-03-01T12:00:00" hostname="localhost">
  <properties>
   <property name="target" value="a cluster of 3 nodes"></property>
   <property name="seed" value="1"></property>
   <property name="suffix" value="conformance.test"></property>
   <property name="suite" value="v0.5.0"></property>
   <property name="verdict" value="does not conform: 2 of 4 MUST fail, 1 of them listed as known; 1 of 2 SHOULD fail; 7 of 456 cases were run; 2 skipped; 1 passed though listed: take it off the list of expected failures"></property>
   <property name="selection" value="a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)"></property>
  </properties>
  <testcase name="version-2" classname="claim-schema" time="0.031">
   <failure message="expected 400 with INVALID_SCHEMA; the answer was 201 with \u001b]0;owned\u0007\u001b[2J&lt;/pre&gt;&lt;script&gt;alert(1)&lt;/script&gt;]]&gt;&amp;amp;\u0000\xff\u202e\u200b\u2028\udb40\udc41 and so on" type="MUST">A claim of version 2 is sent&#xA;MUST: &#34;mir: integer, 1. Anything else is refused, so that a later version cannot be read as this one.&#34; (Claim format, Fields: mir)&#xA;found: expected 400 with INVALID_SCHEMA; the answer was 201 with \u001b]0;owned\u0007\u001b[2J&lt;/pre&gt;&lt;script&gt;alert(1)&lt;/script&gt;]]&gt;&amp;amp;\u0000\xff\u202e\u200b\u2028\udb40\udc41 and so on&#xA;why: A node that takes it keeps a record whose rules it does not know, and other nodes refuse what it vouched for.&#xA;repeat: mir conformance --cluster 3 --seed &#34;a seed&#34; --only claim-schema/version-2&#xA;&#xA;2ms  POST http://127.0.0.1:1/claims&#xA;sent:&#xA;{&#34;mir&#34;:2,&#34;type&#34;:&#34;mir.transaction.completed&#34;}&#xA;received:&#xA;HTTP/1.1 201 Created&#xA;X-Evil: \u001b[31m&#xA;&#xA;\u001b]0;owned\u0007\u001b[2J&lt;/pre&gt;&lt;script&gt;alert(1)&lt;/script&gt;]]&gt;&amp;amp;\u0000\xff\u202e\u200b\u2028\udb40\udc41 and so on&#xA;&#xA;9ms  GET http://127.0.0.1:1/claims/claim_\u001b]0;owned\u0007\u001b[2J&lt;/pre&gt;&lt;script&gt;alert(1)&lt;/script&gt;]]&gt;&amp;amp;\u0000\xff\u202e\u200b\u2028\udb40\udc41 and so on&#xA;received:&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;long&#xA;l … (cut)&#xA;</failure>
  </testcase>
  <testcase name="version-1" classname="claim-schema" time="0.012"></testcase>
 </testsuite>
 <testsuite id="1" name="time" package="mir.conformance" tests="1" failures="0" errors="0" skipped="1" time="0.001" timestamp="2026-03-01T12:00:00" hostname="localhost">
  <properties>
   <property name="target" value="a cluster of 3 nodes"></property>
   <property name="seed" value="1"></property>
   <property name="suffix" value="conformance.test"></property>
   <property name="suite" value="v0.5.0"></property>
   <property name="verdict" value="does not conform: 2 of 4 MUST fail, 1 of them listed as known; 1 of 2 SHOULD fail; 7 of 456 cases were run; 2 skipped; 1 passed though listed: take it off the list of expected failures"></property>
   <property name="selection" value="a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)"></property>
  </properties>
  <testcase name="key-expired" classname="time" time="0.001">
   <skipped message="failed, and listed as known: to be mended by May"></skipped>
   <system-out>A claim is dated after its key expired&#xA;MUST: &#34;A key&#39;s validity is judged at the claim&#39;s timestamp&#34; (Protocol, Verification)&#xA;found: expected REJECT; the target said ACCEPT&#xA;why: Who steals a retired key could sign for ever.&#xA;keys: {&#34;keys&#34;:[]}&#xA;repeat: mir conformance --cluster 3 --seed &#34;a seed&#34; --only time/key-expired&#xA;</system-out>
  </testcase>
 </testsuite>
 <testsuite id="2" name="registry" package="mir.conformance" tests="2" failures="1" errors="0" skipped="0" time="0.005" timestamp="2026-03-01T12:00:00" hostname="localhost">
  <properties>
   <property name="target" value="a cluster of 3 nodes"></property>
   <property name="seed" value="1"></property>
   <property name="suffix" value="conformance.test"></property>
   <property name="suite" value="v0.5.0"></property>
   <property name="verdict" value="does not conform: 2 of 4 MUST fail, 1 of them listed as known; 1 of 2 SHOULD fail; 7 of 456 cases were run; 2 skipped; 1 passed though listed: take it off the list of expected failures"></property>
   <property name="selection" value="a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)"></property>
  </properties>
  <testcase name="erased-gone" classname="registry" time="0.004">
   <failure message="expected 410; it was 404" type="SHOULD">An erased claim is looked up&#xA;SHOULD: &#34;Erasure: a look-up answers 410&#34; (Protocol, What a registry must do)&#xA;found: expected 410; it was 404&#xA;why: A reader cannot tell erased from never there.&#xA;repeat: mir conformance --cluster 3 --seed &#34;a seed&#34; --only registry/erased-gone&#xA;</failure>
  </testcase>
  <testcase name="head-requests" classname="registry" time="0.001">
   <system-out>the target&#39;s choice: answers 405 \u001b]0;owned\u0007\u001b[2J&lt;/pre&gt;&lt;script&gt;alert(1)&lt;/script&gt;]]&gt;&amp;amp;\u0000\xff\u202e\u200b\u2028\udb40\udc41 and so on</system-out>
  </testcase>
 </testsuite>
 <testsuite id="3" name="limits" package="mir.conformance" tests="1" failures="1" errors="0" skipped="0" time="1.000" timestamp="2026-03-01T12:00:00" hostname="localhost">
  <properties>
   <property name="target" value="a cluster of 3 nodes"></property>
   <property name="seed" value="1"></property>
   <property name="suffix" value="conformance.test"></property>
   <property name="suite" value="v0.5.0"></property>
   <property name="verdict" value="does not conform: 2 of 4 MUST fail, 1 of them listed as known; 1 of 2 SHOULD fail; 7 of 456 cases were run; 2 skipped; 1 passed though listed: take it off the list of expected failures"></property>
   <property name="selection" value="a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)"></property>
  </properties>
  <testcase name="flood" classname="limits" time="1.000">
   <failure message="passed, though listed as an expected failure: was not bounded" type="UNEXPECTED-PASS">A client floods the node&#xA;SHOULD: &#34;Rate limits&#34; (API, Limits)&#xA;found: &#xA;why: One client could starve all others.&#xA;repeat: mir conformance --cluster 3 --seed &#34;a seed&#34; --only limits/flood&#xA;</failure>
  </testcase>
 </testsuite>
 <testsuite id="4" name="log" package="mir.conformance" tests="2" failures="0" errors="0" skipped="2" time="0.000" timestamp="2026-03-01T12:00:00" hostname="localhost">
  <properties>
   <property name="target" value="a cluster of 3 nodes"></property>
   <property name="seed" value="1"></property>
   <property name="suffix" value="conformance.test"></property>
   <property name="suite" value="v0.5.0"></property>
   <property name="verdict" value="does not conform: 2 of 4 MUST fail, 1 of them listed as known; 1 of 2 SHOULD fail; 7 of 456 cases were run; 2 skipped; 1 passed though listed: take it off the list of expected failures"></property>
   <property name="selection" value="a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)"></property>
  </properties>
  <testcase name="consistency" classname="log" time="0.000">
   <skipped message="the target does not offer nodes-3"></skipped>
  </testcase>
  <testcase name="tiles" classname="log" time="0.000">
   <skipped message="the target does not offer nodes-3"></skipped>
  </testcase>
 </testsuite>
 <testsuite id="5" name="chaos" package="mir.conformance" tests="1" failures="0" errors="0" skipped="0" time="60.000" timestamp="2026-03-01T12:00:00" hostname="localhost">
  <properties>
   <property name="target" value="a cluster of 3 nodes"></property>
   <property name="seed" value="1"></property>
   <property name="suffix" value="conformance.test"></property>
   <property name="suite" value="v0.5.0"></property>
   <property name="verdict" value="does not conform: 2 of 4 MUST fail, 1 of them listed as known; 1 of 2 SHOULD fail; 7 of 456 cases were run; 2 skipped; 1 passed though listed: take it off the list of expected failures"></property>
   <property name="selection" value="a selection: 9 of 456 cases for this kind of target (--only time --only log/* --skip level=MAY)"></property>
  </properties>
  <testcase name="acknowledged-claims-kept" classname="chaos" time="60.000"></testcase>
 </testsuite>
</testsuites>
