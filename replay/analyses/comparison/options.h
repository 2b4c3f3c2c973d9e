#pragma once

#include "replay/model/recording/recording_file.h"

#include <QStringList>

#include <cmath>

namespace stopline::compare {

/// Two floating-point numbers are equal if |good - bad| <= absolute + relative * |good|.
struct Tolerance {
    double relative = 0;
    double absolute = 0;

    [[nodiscard]] bool exact() const { return relative == 0 && absolute == 0; }
    [[nodiscard]] bool isExceeded(double good, double bad) const {
        return std::abs(good - bad) > absolute + relative * std::abs(good);
    }
    friend bool operator==(const Tolerance&, const Tolerance&) = default;
};

/// The user's settings for a comparison with a good run.
struct Options {
    QString reference; ///< The recording of the good run.
    QString noise;     ///< The recording of a second good run. It may be empty.
    Tolerance tolerance;
    QStringList ignored; ///< Each entry is a FILE:LINE, a FILE or a function.
    QString restart;     ///< The text of a RestartRule.
    /// The ranks and events of single calls whose differences are known to be harmless.
    QList<std::pair<int, quint64>> excused;

    /// Sets `rtol`, `atol`, `ignore`, `noise`, `restart` or `reference`. Returns what is wrong, or an empty
    /// string.
    [[nodiscard]] QString set(const QString& name, const QString& value);
    friend bool operator==(const Options&, const Options&) = default;
};

/// Returns whether an entry of Options::ignored names the call site.
[[nodiscard]] bool namesSite(const QString& rule, const replay::SiteText& site);

} // namespace stopline::compare
