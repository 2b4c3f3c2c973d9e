#pragma once

#include <QProcessEnvironment>
#include <QStringList>

namespace stopline::replay {

/// The launcher of a joint replay, with its arguments and its environment. Each of its processes runs several
/// ranks, and needs the cores of all of them.
struct ReplayLaunch {
    QStringList words;
    QProcessEnvironment environment;

    /// `words` and `environment` are the user's. `ranks` is the size of the job.
    [[nodiscard]] static ReplayLaunch of(const QStringList& words, const QProcessEnvironment& environment,
                                         std::size_t ranks);
};

} // namespace stopline::replay
