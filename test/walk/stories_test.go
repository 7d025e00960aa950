package walk_test

type namedStory struct{ name, story string }

// stories are the ones that CI plays. Each takes a few processor seconds, so keep them to about 40, and
// extend a story before you add one. A story stays on one line, so that -story can take a copy.
var stories = []namedStory{
	// Thefts.
	{
		"ARepairOutlastsTheKeyThatDeclaredIt",
		"skew c 5s; assert herald a f1; assert post a f2; claim shop a u1; wait 20s; lose-device herald b; lose-device post a; theft shop a a; night 25h; revoke-key herald a; revoke-key post a; rotate-revoke shop a",
	},
	{
		"ARepairOutlastsItsDomain",
		"founders 2; assert herald a f1; claim shop a u1; lose-device herald b; change-domain herald a; theft shop a a; epilogue",
	},
	{
		"ASuccessorCorrectsADateAndAnExpiredKeyDoesNot",
		"founders 2; claim shop a u1; rotate shop a; claim shop a u2; rotate shop a; assert herald a f1; night 25h; correct-theft herald a f2; night 1h; expect-proof b f2 stolen; old-key-notifies shop a",
	},
	{
		"AnOwnerUndoesTheNoticeOfAThief",
		"founders 2; assert herald a f1; claim shop a u1; claim bakery a u2; replace-key herald a; rotate-remove shop a; rotate-remove bakery a; thief-notifies herald b; thief-notifies shop b; thief-notifies bakery b; night 1500h; lose-device herald a; theft shop a a; lose-key bakery a; epilogue",
	},
	{
		"ASpareKeyWinsAndAnAgencyLoses",
		"founders 2; claim shop a u1; claim bakery a u2; wait 20s; agency-reports bakery b; expect-report b counts; break-in shop b 1500h; dismiss-agency bakery a; epilogue",
	},
	{
		"ATheftAfterAMoveVoidsTheWithdrawalButNotTheMove",
		"assert herald a f1; steal herald; move herald b; lose-device herald b",
	},
	{
		"ANewNodeCallsOnlyAStolenKeyStolen",
		"assert herald a f1; night 25h; event herald a u1; wait 70s; lose-device herald a; assert herald a f2; replace-key herald a; move herald c; night 80h; drop-old-record herald c; wait 70s; assert post a f3; lose-device post a",
	},
	{
		"AHomesWordVoidsNoWithdrawalAtAnotherNode",
		"assert herald a f1; steal herald; revoke-at herald b; home-reports-theft herald a",
	},

	// Records that arrive after their key has ended.
	{
		"AWithdrawalAtACutOffNodeOutlastsItsKey",
		"assert herald a f1; isolate b; revoke-at herald b; replace-key herald a; heal; wait 70s; expect-proof c f1 undecided; assert herald a f2; isolate b; revoke-at herald b; replace-key herald a; heal; wait 70s; revoke-again herald a; wait 70s; expect-proof c f2 withdrawn",
	},
	{
		"AMoveThatPeersMissedOutlastsItsKey",
		"assert herald a f1; stop a; stop c; move herald b; drop-old-record herald b; replace-key herald b; heal; wait 70s; revoke herald b; assert post a f2; wait 20s; replace-key post a; move post b; drop-old-record post b",
	},
	{
		"ACutOffNodeAcceptsAnOldWithdrawal",
		"assert herald a f1; join mirror; wait 20s; isolate c; isolate mirror; revoke herald a; replace-key herald a; night 25h; night 25h",
	},
	{
		"ALiftedBlockAcceptsAnOldWithdrawalAndAnEarlierDomain",
		"assert post a f2; wait 20s; block c post; assert post a f3; change-domain post a; block c herald; assert herald a f1; wait 20s; revoke herald a; replace-key herald a; night 25h; isolate c; wait 20s; unblock c herald; unblock c post; wait 4m; night 25h; night 25h",
	},
	{
		"AStoppedMirrorAcceptsWithdrawalsByKeysThatEndedLater",
		"assert wire a stolen; assert post a revoked; join mirror; night 25h; stop mirror; stop c; revoke wire a; lose-device wire a; revoke post a; revoke-key post a; night 54h",
	},
	{
		"AStoppedMirrorDoesNotBelieveARemovedKey",
		"assert herald a f1; join mirror; night 25h; stop mirror; stop c; remove-key herald a; night 25h; old-key-assert herald a f2; refused old-key-revoke herald a; night 29h",
	},
	{
		"ANodeThatCannotDecideSaysSo",
		"assert herald a f1; wait 20s; resolver-down c; unendorsed-key herald a; wait 70s; stop a; revoke-at herald b; wait 40s; expect-withdrawal-or-doubt herald c f1",
	},
	{
		"ASubmissionNeedsAKeyThatIsGoodNow",
		"assert herald a f1; claim shop a u1; night 25h; remove-key herald a; rotate-revoke shop a; refused old-key-claim shop b; refused old-key-revoke herald b; old-key-ends-itself herald b",
	},

	// Erasures.
	{
		"AnErasureBeforeATheftAppliesEverywhere",
		"claim shop a u1; isolate c; erase shop a u1; theft shop c c",
	},
	{
		"ALateErasureWaitsForItsDelayAndARecentOneIsCancelled",
		"delay-erasures 1h; assert shop c f1; claim shop a u1; claim shop a u2; stop c; erase shop a u1; night 2h; erase shop a u2; theft shop b b; start c; join late; wait 70s; expect-served shop c u1; expect-alert shop c erasure.requested; night 2h",
	},
	{
		"ARevokedKeysOtherErasuresMustBeRepeated",
		"claim shop a u1; claim bakery a u2; isolate c; erase shop a u1; rotate-revoke shop c; steal bakery; erase bakery a u2; theft bakery c c; rejoin c; wait 70s; expect-served shop c u1; expect-served bakery c u2; erase shop c u1; erase bakery c u2",
	},

	// Intruders, and reports without a link.
	{
		"AnOwnerWhoReturnsSucceedsTheIntruder",
		"assert herald a f1; join mirror; night 25h; stop c; hijack herald b; start c; assert post a f2; wait 20s; hijack post b; change-domain post a",
	},
	{
		"AnOwnerWhoWasSeenToReturnCanMoveOn",
		"founders 2; assert herald a f1; wait 20s; hijack herald b; disown herald b; change-domain herald a",
	},
	{
		"AnIntruderInDNSIsDisownedByASuccessor",
		"assert herald a f1; join mirror; wait 20s; stop c; hijack herald a; lose-device herald a; disown herald a; wait 20s; expect-report b counts",
	},
	{
		"AnIntruderOnTheWebsiteIsDisowned",
		"claim shop a u1; join mirror; wait 20s; stop c; stray-key shop b; disown shop a; expect-report a counts; rotate-revoke shop a",
	},
	{
		"AMirrorOfOneNodeFollowsItsReports",
		"founders 1; assert herald a f1; claim shop a u1; join mirror; wait 20s; hijack herald a; disown herald a; stray-key shop a; disown shop a; wait 20s; expect-report mirror counts",
	},
	{
		"ALapseNeitherEndsAReportNorGivesItEffect",
		"founders 2; assert herald a f1; claim shop a u1; claim bakery a u2; night 25h; hijack herald b; disown herald a; stray-key shop b; disown shop a; report-live-key bakery a; expect-report a still-published; epilogue",
	},
	{
		"AnIntruderInOneResolverIsDisowned",
		"assert herald a f1; claim shop a u1; wait 20s; fool b; hijack herald b; disown herald a; fool b; stray-key shop b; disown shop a",
	},
	{
		"AnIntrudersNodeErasesNothingOlder",
		"assert shop a f1; claim shop a u1; claim b b u2; join mirror; wait 20s; stop c; erase-own b u2; stray-node shop a u1; expect-alert shop a erasure.requested",
	},
	{
		"AnIntrudersDelayedErasuresAreCancelled",
		"delay-erasures 1h; claim shop a u1; wait 20s; stray-node shop a u1; disown shop a; night 2h",
	},
	{
		"NeitherBuyerNorSellerDisownsTheOther",
		"founders 2; assert herald a f1; lose-device herald a; night 25h; sell herald b; assert buyer b f2; join late; wait 70s; buyer-reports herald late; expect-report late not-older; remove-key buyer b; seller-reports herald b; expect-report b signer-gone; epilogue",
	},
	{
		"AnOwnerUndoesTheReportOfAThief",
		"claim shop a u1; wait 20s; thief-reports shop b; expect-report b counts; theft shop a a; wait 20s; expect-report b signer-ended",
	},
	{
		"AnIntruderBorrowsNoAgeAndAColleagueSetsNoDate",
		"assert herald a f1; wait 20s; impostor-reports herald b; backdate-theft herald b",
	},

	// Dishonest logs.
	{
		"AnUnnamedLogGainsNothingByBackdating",
		"forgers; assert herald a f1; silence-forgers; claim shop a u1; wait 20s; theft shop a a; replace-key herald a; backdate-erasure shop unnamed u1; backdate-withdrawal herald unnamed",
	},
	{
		"AStrangersErasureWaitsUntilANodeHasCaughtUp",
		"founders 2; forgers; claim shop a u1; wait 20s; cut a b; theft shop b b; stop a; backdate-erasure shop unnamed u1; start a; wait 40s",
	},
	{
		"NoLogCanBackdatePastAnAnsweredPoll",
		"forgers; assert herald a f1; join mirror; wait 20s; claim shop a u1; rotate-remove shop a; claim shop a u2; rotate-revoke shop a; replace-key herald a; wait 70s; backdate-withdrawal herald named; backdate-notice shop unnamed",
	},
	{
		"ANamedLogDatesAWithdrawalWithinItsOutage",
		"forgers; assert herald a f1; silence-forgers; wait 20s; replace-key herald a; backdate-withdrawal herald named; heal; wait 70s; expect-mention c f1 named.test",
	},
	{
		"OnePeerCanNeitherRemoveAKeyNorWithdraw",
		"forgers; assert herald a f1; night 25h; dns-down herald; forge-removal herald named; wait 20s; assert herald a f2; forge-withdrawal herald named; wait 20s; expect-promises c; dns-up herald; wait 70s; expect-quarantine herald c",
	},
	{
		"ASoldDomainKeepsSellerAndBuyerApart",
		"forgers; assert herald a f1; assert herald a f2; night 25h; stop c; revoke herald a; silence-forgers; sell herald b; assert buyer b f3; refused buyer-revoke herald b; night 25h; old-key-assert herald a f4; backdate-move herald unnamed; night 25h",
	},

	// Lagging homes, skipped logs, clocks and resolvers.
	{
		"AMoveToALaggingHomeLosesNothing",
		"assert herald a f1; isolate b; revoke herald a; assert herald a f2; try move herald b; heal; drop-old-record herald b; change-domain herald b; move herald c; assert post a f3; resolver-down c; try move post c; isolate c; night 25h; resolver-up c; try assert post a f4",
	},
	{
		"NeitherARehearsalNorASkippedLogSpoilsAProof",
		"assert herald a f1; rehearse a; assert herald a f2; resolver-down c; next-log c; next-log c",
	},
	{
		"ANewKeySkipsALogThatWasOnlyAnnounced",
		"founders 2; block-peer b a; try node-key b; try node-key b; unblock-peer b a; wait 20s; claim shop b u2; assert herald b f1",
	},
	{
		"ARestoredNodeCountsTheSightingsInItsOwnLog",
		"founders 2; backup b; assert wire b w1; night 25h; sell wire a; wait 20s; restore b",
	},
	{
		"ARestoredNodeKeepsADomainThatEndedDaysAgo",
		"backup a; assert wire b w1; night 25h; sell wire b; wait 20s; night 80h; restore a",
	},
	{
		"ALostDiskCostsNoStatementItsSoldDomain",
		"assert wire b w1; night 25h; sell wire b; night 80h; lose-disk a",
	},
	{
		"NeitherOfTwoFoundersDropsItsCopyOfAClosedLog",
		"founders 2; backup a; claim mill a u1; stray-node mill a u1; try restore a; try lose-disk a",
	},
	{
		"AnEarlierLogKeepsItsDomainAtNewcomers",
		"founders 2; assert post b f3; node-key b; next-log b; wait 20s; change-domain post b",
	},
	{
		"AnOwnerWhoMovesOnIsNotSucceededByItsIntruder",
		"assert herald a f1; night 25h; hijack herald b; disown herald b; lose-disk c; move herald c; supersede herald b; drop-old-record herald c; change-domain herald a; expire-key herald b; change-domain herald a",
	},
	{
		"ANodeThatWasCutOffAsksTheOldDomainAboutANewKey",
		"assert herald a f1; cut a c; cut a b; lose-device herald b; change-domain herald a; night 25h",
	},
	{
		"ASlowClockCostsNoStatementItsDomain",
		"assert herald a f1; night 25h; skew a -90s; wait 20s; assert herald a f2; change-domain herald a",
	},
	{
		"AFastHomeTurnsNoRevocationIntoATheft",
		"assert herald b f1; colleague herald b f2; wait 4m; skew b 90s; colleague herald b f3",
	},
	{
		"AStatementKeepsADomainThatAQuorumSawLate",
		"assert herald a f1; wait 20s; resolver-lags a; resolver-lags c; assert post b f2; night 80h; epilogue",
	},
	{
		"AnInheritedAgeSurvivesAnOutageAndClocks",
		"assert wire a f3; wait 20s; resolver-down b; replace-key wire a; lose-device wire a; resolver-up b; lose-device wire a; change-domain wire a; kill b; assert post c f1; change-domain post c; dns-down post; start b; wait 20s; dns-up post; skew c 5s; skew b -90s; assert herald c f2; change-domain herald c",
	},
	{
		"NeitherAFilterNorABrokenDocumentEndsAKey",
		"assert herald a f1; wait 20s; assert bakery b f1; claim bakery b u1; filter mirror herald; join mirror; wait 20s; expect-lead mirror f1 bakery incomplete; break-document bakery; night 28h; expect-lead mirror f1 herald hearsay; expect-refusal b 503; expect-alert bakery b domain.failing; expect-promises c; remove-key herald a; night 28h; old-key-assert herald a f2; web-up bakery; filter fresh herald; start fresh; wait 20s; expect-lead fresh f2 herald unconfirmed; expect-lead mirror f2 herald unconfirmed; expect-promises fresh; expect-nothing-gone bakery; heal; night 28h",
	},
	{
		"ALateMirrorNeedsAQuorumForTheSignerOfANotice",
		"founders 2; claim shop a u1; resolver-invents a portal; theft shop b b; resolver-lags a; rotate-remove shop a; epilogue",
	},
	{
		"PeersCosignAgainSoonAfterAnOutage",
		"claim shop a u1; isolate a; claim bakery a u2; rotate-remove bakery a; claim bakery a u3; wait 11m",
	},
	{
		"AWithdrawalNeedsNoHome",
		"assert herald a f1; night 25h; close a; revoke-at herald b",
	},
	{
		"ARepairedResolverEndsTheQuarantine",
		"assert post a f2; night 25h; resolver-down b; wait 4m; wait 70s; replace-key post a; assert herald a f1; wait 4m; night 25h; night 25h; night 54h",
	},
}
