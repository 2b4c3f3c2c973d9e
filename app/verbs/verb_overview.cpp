#include "app/verbs/verb_overview.h"

#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct OverviewRow {
    QStringView usage;
    QStringView summary;
};

struct OverviewGroup {
    QStringView task;
    std::vector<OverviewRow> rows;
};

std::vector<OverviewGroup> overviewGroups() {
    return {{u"Run",
             {{u"run", u"start the job"},
              {u"break FILE:LINE", u"stop all ranks at a line"},
              {u"continue", u"let the ranks go on"},
              {u"step over|into|out", u"run to the next line"},
              {u"pause", u"stop the ranks, also inside MPI"},
              {u"quit", u"end the job and exit"}}},
            {u"Look at the ranks",
             {{u"findings", u"list deadlocks, crashes and misuse of MPI"},
              {u"stacks", u"show where each rank is"},
              {u"print EXPRESSION", u"show a value"},
              {u"across EXPRESSION", u"compare a value between the ranks"}}},
            {u"Go back",
             {{u"rollback", u"go back one MPI call"},
              {u"reverse-next", u"go back one line"},
              {u"goto-time-step N", u"take all ranks to a time step"},
              {u"undo", u"take back the last move"},
              {u"present", u"return to the live job"}}},
            {u"Question the past",
             {{u"origin EXPRESSION", u"where did this value come from?"},
              {u"why FILE:LINE", u"why did this line run, or not?"},
              {u"writes EXPRESSION", u"which lines wrote this?"},
              {u"values EXPRESSION at FILE:LINE", u"what would a print have shown?"},
              {u"counts FUNCTION", u"how often did each line run?"},
              {u"walk FUNCTION", u"what happened in this call?"},
              {u"explain", u"search for a cause automatically"}}}};
}

} // namespace

QStringList verbOverview() {
    constexpr qsizetype kUsageColumns = 32;
    QStringList lines;
    for (const OverviewGroup& group : overviewGroups()) {
        lines << group.task.toString() + u':';
        for (const OverviewRow& row : group.rows) {
            lines << u"  %1%2"_s.arg(row.usage.toString().leftJustified(kUsageColumns), row.summary);
        }
    }
    return lines;
}

} // namespace stopline::app
