/// The three tiers of tests, which `CONTRIBUTING.md` describes.
///
/// A test without a tag runs in every build. [io.quorate.testsupport.SlowTest],
/// [io.quorate.testsupport.SystemTest] and [io.quorate.testsupport.CampaignTest] move it to a later
/// tier, and [io.quorate.testsupport.Effort] says how many seeds it tries.
package io.quorate.testsupport;
