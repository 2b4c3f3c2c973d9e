#include "app/prompt/habit_notes.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString HabitNotes::take(const QString& line, Situation situation) {
    const auto is = [&line](QStringView pattern) {
        return line.contains(QRegularExpression(QRegularExpression::anchoredPattern(pattern)));
    };
    QString note;
    if (situation.inCaller && is(u"fin(i|is|ish)?")) {
        note =
            u"gdb, `finish` leaves the innermost frame, not the selected one. `finish N` leaves N frames."_s;
    } else if (!situation.inPython && is(u"bt|backtrace")) {
        note = u"gdb, `bt` omits frame numbers and arguments. `bt full` prints them."_s;
    } else if (situation.inPython && is(uR"(d +\d+)")) {
        note = u"pdb, `d N` deletes breakpoint N. `down N` selects a frame."_s;
    } else if (situation.inPython && is(u"clear")) {
        note = u"pdb, only `cl` deletes all breakpoints."_s;
    }
    if (note.isEmpty() || m_told.contains(note)) {
        return {};
    }
    m_told << note;
    return u"note: Unlike in "_s + note;
}

} // namespace stopline::app
