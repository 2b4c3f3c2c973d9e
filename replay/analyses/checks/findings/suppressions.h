#pragma once

#include "replay/analyses/checks/findings/finding.h"

namespace stopline::replay {

/// Findings that the user does not want to see. A rule is `ID [PLACE]`, where PLACE is FILE, FILE:LINE, a
/// function or a library in any frame. Both parts may contain shell wildcards.
class Suppressions {
  public:
    /// This file is read from the job's working directory.
    static constexpr QStringView kDefaultFile = u".stopline-suppressions";

    /// These return what is wrong, or an empty string.
    [[nodiscard]] QString add(const QString& rule);
    [[nodiscard]] QString load(const QString& path);
    [[nodiscard]] QString loadDefault(const QString& directory);
    /// Appends a rule to the default file.
    [[nodiscard]] static QString save(const QString& directory, const QString& rule);

    /// Removes the suppressed findings and returns them.
    std::vector<Finding> apply(std::vector<Finding>& findings) const;
    /// The rules as they were written, divided by whether they match a finding.
    struct Use {
        QStringList used;
        QStringList idle;
    };
    [[nodiscard]] Use useIn(const std::vector<Finding>& shown, const std::vector<Finding>& hidden) const;
    /// Returns the rule for just this finding.
    [[nodiscard]] static QString ruleFor(const Finding& finding);

  private:
    struct Rule {
        QByteArray id;
        QByteArray place;
        QString text;

        [[nodiscard]] bool matches(const Finding& finding) const;
    };
    std::vector<Rule> m_rules;
};

} // namespace stopline::replay
