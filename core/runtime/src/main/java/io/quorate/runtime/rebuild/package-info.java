/// How a node rebuilds a damaged disk from its peers before it takes part in any group again.
///
/// [DiskRebuild][io.quorate.runtime.rebuild.DiskRebuild] is the place to begin.
package io.quorate.runtime.rebuild;
