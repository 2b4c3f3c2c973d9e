#pragma once

#include <QScopedValueRollback>

namespace stopline::replay {

/// Requests for parts that keep gdb's placeholders, such as "[6]", instead of summaries. Scripts match them.
class PlainParts {
  public:
    /// `ask` calls InspectorApi::valueParts().
    template <typename Ask>
    static void request(const Ask& ask) {
        const QScopedValueRollback<bool> scope(flag(), true);
        ask();
    }
    [[nodiscard]] static bool areRequested() { return flag(); }

  private:
    static bool& flag() {
        static bool isSet = false;
        return isSet;
    }
};

} // namespace stopline::replay
