#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QJsonArray>
#include <QJsonObject>
#include <QStringList>

#include <map>

namespace stopline::app {

/// The result of a command. One that fails keeps the text and data that it has produced until then.
class Reply {
  public:
    QStringList text; ///< The lines as scripts print them.
    std::optional<Error> error;
    std::optional<int> exitCode; ///< If it is set, the front end is asked to quit.

    void set(QStringView key, const QJsonValue& value) { m_values.insert(key, value); }
    /// Returns a list in the data, at first empty. The reference stays valid.
    QJsonArray& list(QStringView key) { return m_lists[key.toString()]; }
    [[nodiscard]] QJsonObject data() const {
        QJsonObject all = m_values;
        for (const auto& [key, items] : m_lists) {
            all.insert(key, items);
        }
        return all;
    }

  private:
    QJsonObject m_values;
    std::map<QString, QJsonArray> m_lists;
};

} // namespace stopline::app
