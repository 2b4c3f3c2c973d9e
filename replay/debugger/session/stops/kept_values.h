#pragma once

#include "replay/debugger/session/language/open_modules.h"
#include "replay/debugger/session/stops/kept_value_doubts.h"
#include "replay/debugger/session/stops/part_summaries.h"

#include <QPointer>

#include <map>

namespace stopline::replay {

/// The debugger's notes on the values that one gdb keeps. It is a child of that gdb, because the handles mean
/// nothing to another one, and because the gdb's pending handlers refer to it.
struct KeptValues : QObject {
    explicit KeptValues(mi::GdbSession& gdb) : QObject(&gdb), doubts(gdb), summaries(gdb) {}

    KeptValueDoubts doubts;
    PartSummaries summaries;
    OpenModules modules;
};

/// The KeptValues of each gdb that has been asked for values. VariableInspector owns the table. An entry is
/// null once its gdb has been deleted.
class KeptValueTable {
  public:
    [[nodiscard]] KeptValues& of(mi::GdbSession& gdb) {
        if (const auto found = m_byGdb.find(&gdb); found != m_byGdb.end() && !found->second.isNull()) {
            return *found->second;
        }
        if (m_byGdb.size() >= m_sweepAt) { // rarely, because a large job has an entry for each rank
            std::erase_if(m_byGdb, [](const auto& entry) { return entry.second.isNull(); });
            m_sweepAt = 2 * m_byGdb.size();
        }
        auto* values = new KeptValues(gdb);
        m_byGdb[&gdb] = values;
        return *values;
    }
    /// The context for a language's request to this gdb.
    [[nodiscard]] FrameContext contextOf(mi::GdbSession& gdb, mi::Scope scope) {
        return {.gdb = gdb, .scope = scope, .openModules = &of(gdb).modules};
    }

  private:
    std::map<const mi::GdbSession*, QPointer<KeptValues>> m_byGdb;
    std::size_t m_sweepAt = 0; ///< At this size, the entries of deleted gdbs are removed.
};

} // namespace stopline::replay
