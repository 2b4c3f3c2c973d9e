#include "tests/e2e/scale/simulated/simulated_gdb.h"

#include <QStringList>

#include <algorithm>
#include <utility>

namespace stopline::simulated {

using namespace Qt::StringLiterals;

namespace {

constexpr int kFirstPid = 100'000;

QString addressText(std::uint64_t address) {
    return u"0x%1"_s.arg(qulonglong(address), 16, 16, QChar(u'0'));
}

/// Returns the text between the last two quotes.
QString lastArgument(const QString& request) {
    return request.section(u'"', -2, -2);
}

} // namespace

SimulatedGdb::Lines SimulatedGdb::greeting() {
    return {"=thread-group-added,id=\"i1\"\n", "(gdb) \n"};
}

SimulatedGdb::Lines SimulatedGdb::answer(const QString& requests) {
    for (const QString& line : requests.split(u'\n', Qt::SkipEmptyParts)) {
        const qsizetype tokenEnd = line.indexOf(u'-');
        perform(line.left(tokenEnd), line.mid(tokenEnd));
    }
    return std::exchange(m_said, {});
}

SimulatedGdb::Lines SimulatedGdb::interrupt() {
    if (m_runs) {
        sayStop(uR"x(reason="signal-received",signal-name="SIGSTOP",signal-meaning="Stopped (signal)",)x"_s);
    }
    return std::exchange(m_said, {});
}

void SimulatedGdb::perform(const QString& token, const QString& request) {
    if (request.startsWith(u"-target-attach")) {
        attach(token);
        return;
    }
    if (request.startsWith(u"-exec-continue")) {
        resume(token);
        return;
    }
    QString results;
    if (request.startsWith(u"-break-insert") || request.startsWith(u"-catch-load")) {
        results = insertBreakpoint(lastArgument(request));
    } else if (request.startsWith(u"-stack-list-frames")) {
        QStringList frames;
        for (std::size_t level = 0; level < m_stack.size(); ++level) {
            frames << frameText(level);
        }
        results = u",stack=[%1]"_s.arg(frames.join(u','));
    } else if (request.startsWith(u"-stack-list-variables")) {
        results =
            uR"(,variables=[{name="rank",type="int",value="%1"},{name="count",type="int",value="7"}])"_s.arg(
                m_rank);
    } else if (request.startsWith(u"-data-evaluate-expression")) {
        results = uR"(,value="%1")"_s.arg(lastArgument(request) == u"rank" ? m_rank : 7);
    } else if (request.contains(u"\"stopline-call ")) {
        const QStringList words = lastArgument(request).split(u' ');
        QString reply = callHelper(words.value(1), words.value(2));
        say(uR"(~"\nstopline-reply %1\n")"_s.arg(reply.replace(u'"', uR"(\")"_s)));
    }
    sayResult(token + u"^done"_s + results);
}

void SimulatedGdb::attach(const QString& token) {
    say(uR"(=thread-group-started,id="i1",pid="%1")"_s.arg(kFirstPid + m_rank));
    say(uR"(=thread-created,id="1",group-id="i1")"_s);
    static const Lines announcements = [this] {
        constexpr std::uint64_t kLibraryBytes = 0x10000;
        Lines lines;
        std::uint64_t address = 0x7fff'f000'0000;
        for (const std::string& path : m_libraries) {
            const QString line =
                uR"(=library-loaded,id="%1",target-name="%1",host-name="%1",symbols-loaded="0",)"
                uR"(thread-group="i1",ranges=[{from="%2",to="%3"}])"_s.arg(
                    QString::fromStdString(path), addressText(address), addressText(address + kLibraryBytes));
            lines.push_back(line.toStdString() + '\n');
            address += kLibraryBytes;
        }
        return lines;
    }();
    m_said.append_range(announcements);
    sayResult(token + u"^done"_s);
    sayStop({});
}

void SimulatedGdb::resume(const QString& token) {
    m_runs = true;
    say(token + u"^running"_s);
    sayResult(uR"(*running,thread-id="all")"_s);
    if (m_stepBreakpoint != 0) {
        std::erase_if(m_stack, [](const peek::Frame& frame) { return frame.line == 0; });
        ++m_stack.front().line;
        ++m_stack.front().address;
        sayStop(uR"(reason="breakpoint-hit",disp="keep",bkptno="%1",)"_s.arg(m_stepBreakpoint));
    }
}

QString SimulatedGdb::insertBreakpoint(const QString& location) {
    const int line = std::max(location.section(u':', -1).toInt(), 1);
    return uR"(,bkpt={number="%1",type="breakpoint",disp="keep",enabled="y",addr="%2",func="main",)"
           uR"(file="solver.c",fullname="/src/solver.c",line="%3",thread-groups=["i1"],times="0"})"_s.arg(
               QString::number(++m_lastBreakpoint), addressText(0x2000 + std::uint64_t(line)),
               QString::number(line));
}

QString SimulatedGdb::callHelper(const QString& name, const QString& hexArguments) {
    if (name == u"takeover.begin") {
        return u"[1]"_s;
    }
    if (name == u"evaluation.qualify") {
        return QString::fromUtf8(QByteArray::fromHex(hexArguments.toLatin1()));
    }
    if (name == u"steps.begin") {
        m_stepBreakpoint = ++m_lastBreakpoint;
        return u"[-1]"_s;
    }
    if (name == u"steps.end") {
        return uR"([{"breakpoints":[%1],"line":%2}])"_s.arg(std::exchange(m_stepBreakpoint, 0))
            .arg(m_stack.front().line);
    }
    return u"[null]"_s;
}

QString SimulatedGdb::frameText(std::size_t level) const {
    const peek::Frame& frame = m_stack[level];
    const QString place =
        frame.line == 0 ? uR"(from="%1")"_s.arg(QString::fromStdString(frame.library))
                        : uR"(file="%1",fullname="%1",line="%2")"_s.arg(QString::fromStdString(frame.file))
                              .arg(frame.line);
    return uR"(frame={level="%1",addr="%2",func="%3",%4,arch="i386:x86-64"})"_s.arg(
        QString::number(level), addressText(frame.address), QString::fromStdString(frame.function), place);
}

void SimulatedGdb::sayResult(const QString& line) {
    say(line);
    say(u"(gdb) "_s);
}

/// The core differs among the ranks of a host, as it does in a real job.
void SimulatedGdb::sayStop(const QString& reason) {
    constexpr int kCores = 128;
    m_runs = false;
    say(uR"(*stopped,%1%2,thread-id="1",stopped-threads="all",core="%3")"_s.arg(
        reason, frameText(0), QString::number(m_rank % kCores)));
}

} // namespace stopline::simulated
