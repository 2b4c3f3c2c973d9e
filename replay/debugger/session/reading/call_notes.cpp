#include "replay/debugger/session/reading/call_notes.h"

#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/steps/python_outline.h"
#include "replay/debugger/session/steps/source_loops.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

PythonStatement statementWith(const std::vector<PythonStatement>& outline, int line) {
    const auto found = std::ranges::lower_bound(outline, line, {}, &PythonStatement::last);
    return found != outline.end() ? *found : PythonStatement();
}

/// The seeker knows only the Python lines that ran.
void addPythonStatements(const CallQuestion& question, seek::CallReading& reading) {
    const std::vector<PythonStatement> outline = pythonOutline(question.source);
    reading.entryLine = statementWith(outline, question.frames.last().line).owner;
    const std::vector<seek::ReadLine> seen = reading.lines;
    std::erase_if(reading.lines, [](const seek::ReadLine& one) { return one.assignments.empty(); });
    for (const PythonStatement& one : outline) {
        const bool hasRun = std::ranges::any_of(seen, [&one](const seek::ReadLine& line) {
            return line.hasRun && one.first <= line.line && line.line <= one.last;
        });
        const bool isInHistory = !seen.empty() && one.first > seen.front().line;
        if (!hasRun && isInHistory && one.owner == reading.entryLine && one.hasCode()) {
            reading.lines.push_back({one.first, one.last});
        }
    }
}

/// Addresses and the descriptions of Python's objects say nothing to the reader of a line.
bool isWorthNoting(const seek::VisitValue& value) {
    const bool isAddress = value.text.starts_with("0x") && value.bits != 0;
    return value.kind != seek::VisitValue::Kind::Missing && !value.text.starts_with('<') && !isAddress;
}

QVector<NotedValue> notedValues(const std::vector<seek::NamedValue>& values, NotedValue::Role role) {
    QVector<NotedValue> noted;
    for (const seek::NamedValue& one : values) {
        if (isWorthNoting(one.value)) {
            noted << NotedValue{QString::fromStdString(one.name), visitValueText(one.value), role};
        }
    }
    return noted;
}

QVector<NotedValue> notedValues(const seek::ReadLine& line) {
    QVector<NotedValue> noted;
    for (const seek::Assignments& one : line.assignments) {
        QStringList texts;
        std::ranges::transform(one.values, std::back_inserter(texts), visitValueText);
        if (one.count > one.values.size()) {
            texts.insert(texts.size() - 1, u"…"_s);
        }
        if (std::ranges::any_of(one.values, isWorthNoting)) {
            const QString latest = texts.takeLast();
            noted << NotedValue{
                .name = QString::fromStdString(one.target), .text = latest, .earlier = texts.join(u", ")};
        }
    }
    return noted;
}

bool showsEarlierIteration(const seek::CallReading& reading, int line) {
    return std::ranges::any_of(reading.loops, [line](const seek::ReadLoop& loop) {
        return loop.holds(line) && loop.shown < loop.count;
    });
}

void noteLoop(CallNotes& notes, const seek::CallReading& reading, const seek::ReadLoop& loop, int current) {
    LineNote& head = notes.lines[loop.head];
    head.isUnderWay = loop.holds(current) && head.moment.isEmpty();
    head.iteration = loop.shown;
    head.iterations = loop.count;
    const auto first = std::ranges::find_if(reading.lines, [&loop](const seek::ReadLine& one) {
        return one.hasRun && one.line >= loop.body && one.line <= loop.last;
    });
    head.bodyLine = first != reading.lines.end() ? first->line : 0;
    for (int line = loop.head; line <= loop.last && !loop.holds(current); ++line) {
        notes.lines[line].isInEndedLoop = true;
    }
    for (int line = loop.head; line <= loop.last && loop.shown < loop.count; ++line) {
        LineNote& note = notes.lines[line];
        if (note.moment.isEmpty()) {
            note.momentFrom = loop.head;
        } else {
            note.moment += u", "_s;
        }
        note.moment += u"iteration %1 of %2"_s.arg(loop.shown).arg(loop.count);
    }
}

} // namespace

seek::ReadingRequest requestFor(const CallQuestion& question) {
    const mi::Frame& frame = question.frames.last();
    const auto alike = std::ranges::count_if(question.frames, [&frame](const mi::Frame& one) {
        return one.function == frame.function &&
               (frame.interpreted ? one.interpreted : one.address == frame.address);
    });
    seek::ReadingRequest request{
        {frame.address, frame.function.toStdString(), quint64(alike - 1), frame.interpreted},
        QFileInfo(frame.file).fileName().toStdString(),
        frame.line};
    if (frame.interpreted) {
        const std::vector<PythonStatement> outline = pythonOutline(question.source);
        const PythonStatement current = statementWith(outline, frame.line);
        std::ranges::transform(current.operands(), std::back_inserter(request.pythonOperands),
                               &QString::toStdString);
        for (const PythonStatement& one : outline) {
            if (one.isLoop() && one.owner == current.owner) {
                request.loops.push_back({one.first, one.last + 1, one.blockEnd});
            }
        }
    } else {
        for (const SourceLoop& one : sourceLoops(request.fileName, question.source.toStdString())) {
            if (request.loops.empty() || request.loops.back().head != one.first) {
                request.loops.push_back({one.first, one.first + 1, one.last});
            }
        }
    }
    for (seek::ReadLoop& loop : request.loops) {
        loop.shown = question.iterations.contains(loop.head) ? question.iterations.at(loop.head) : 0;
    }
    request.onlyRecent = question.onlyRecent;
    request.wanted = question.wanted;
    return request;
}

CallNotes notesOf(const CallQuestion& question, seek::CallReading reading) {
    const int current = question.frames.last().line;
    if (reading.frame.isPython) {
        addPythonStatements(question, reading);
    }
    CallNotes notes;
    notes.isBlurred = reading.isBlurred;
    notes.isPartial = reading.isPartial;
    if (reading.entryLine != 0) {
        notes.lines[reading.entryLine].values = notedValues(reading.arguments, NotedValue::Role::Argument);
    }
    for (const seek::ReadLine& line : reading.lines) {
        notes.lines[line.line].values << notedValues(line);
        const bool isPassed = line.lastLine < current || showsEarlierIteration(reading, line.line);
        for (int number = line.line; number <= line.lastLine; ++number) {
            notes.lines[number].isSkipped =
                isPassed && !line.hasRun && !reading.isBlurred && !reading.isPartial;
        }
    }
    if (!showsEarlierIteration(reading, current)) {
        notes.lines[current].values << notedValues(reading.operands, NotedValue::Role::Operand);
    }
    for (const seek::ReadLoop& loop : reading.loops) {
        if (loop.count != 0) {
            noteLoop(notes, reading, loop, current);
        }
    }
    if (!reading.place.empty()) {
        notes.place = reading.place.front();
    }
    return notes;
}

void addGoodValues(CallNotes& notes, const seek::CallReading& own, const seek::CallReading& good,
                   const std::map<int, int>& lines) {
    const QVector<NotedValue> ofCall = notedValues(good.arguments, NotedValue::Role::Argument) +
                                       notedValues(good.operands, NotedValue::Role::Operand);
    for (auto& [number, note] : notes.lines) {
        const auto isInStep = [line = number](const seek::ReadLoop& one, const seek::ReadLoop& other) {
            return !one.holds(line) || one.shown == other.shown;
        };
        if (!std::ranges::equal(own.loops, good.loops, isInStep)) {
            continue;
        }
        const auto line = std::ranges::find(good.lines, lines.at(number), &seek::ReadLine::line);
        const QVector<NotedValue> theirs = line != good.lines.end() ? ofCall + notedValues(*line) : ofCall;
        for (NotedValue& value : note.values) {
            for (const NotedValue& other : theirs) {
                if (other.name == value.name && other.role == value.role && other.text != value.text) {
                    value.good = other.text;
                }
            }
        }
    }
}

} // namespace stopline::replay
