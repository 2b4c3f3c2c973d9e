#pragma once

#include "replay/analyses/explain/results/good_output.h"
#include "replay/analyses/explain/results/output_files.h"

#include <vector>

namespace stopline::replay {

class Inquest;

/// The files in which a comparison has found no symptom.
struct FileTally {
    qsizetype agreeing = 0;
    QStringList excused;                ///< The agreeing files whose bytes differ.
    std::vector<explain::FileGap> gaps; ///< The files that were not compared in full.
    /// The files that were compared, and have a difference that may be harmless.
    std::vector<explain::FileGap> doubts;

    /// A remaining difference counts as a doubt.
    void add(const QString& name, const explain::OutputComparison& found);
    /// Adds notes. Any gap or doubt leaves the answer undecided.
    void report(Inquest& inquest) const;
};

} // namespace stopline::replay
