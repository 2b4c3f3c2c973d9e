#include "app/serve/verb_rules.h"

#include "app/array_files/array_export.h"
#include "app/dispatch/rank_lists.h"
#include "app/verbs/questions/question_line.h"
#include "gdbmi/gdb/effect_ban.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

bool isAmong(const ScriptLine& line, QStringView names) {
    return names.split(u' ').contains(line.name);
}

/// A search would start a job that has no checkpoints, and pause one that runs.
QString whySearchWouldAct(UsesAll session) {
    if (const QString why = session.searches().whyNotSearch(); !why.isEmpty()) {
        return why + u". A read-only request starts no job; the verbs `run` and `replay` do."_s;
    }
    const auto runs = [session](RankId rank) {
        return session.ranks().brief(rank).phase == RankPhase::Running;
    };
    if (std::ranges::any_of(allRanks(session), runs)) {
        return u"a read-only request does not pause the job. Use the verb `pause` first."_s;
    }
    return {};
}

bool isCompiledFile(const QString& file) {
    static const QRegularExpression compiled(
        uR"(\.([ch](h|c|pp|xx|\+\+)?|[it]pp|inc|inl|f(or|pp|tn|\d\d)?)$)"_s,
        QRegularExpression::CaseInsensitiveOption);
    return file.contains(compiled);
}

} // namespace

Turn turnOf(const ScriptLine& line) {
    if (isAmong(line, u"ranks where output help echo input end-input pause cancel kill quit")) {
        return Turn::Overtakes;
    }
    const bool waits =
        isAmong(line, u"wait sleep shell") || (line.name == u"findings" && line.rest == u"wait");
    return waits ? Turn::Yields : Turn::Holds;
}

bool startsJob(const ScriptLine& line) {
    return isAmong(line, u"run restart replay take");
}

bool readsShownRanks(const ScriptLine& line) {
    return turnOf(line) != Turn::Holds ||
           isAmong(line, u"run start continue frame up down stack stacks locals print across array "
                         u"whole-array messages bookmarks");
}

QString whyNotReadOnly(UsesAll session, const ScriptLine& line) {
    const bool searches = isAmong(line, u"origin operand values counts why writes walk");
    const bool reads =
        isAmong(line, u"stacks messages bookmarks output frame locals print across array whole-array");
    if (!searches && !reads && line.text != u"findings") {
        return u"this verb is not read-only"_s;
    }
    if (line.within) { // gdb would go on after the ban has ended
        return u"a read-only request cannot use `within`"_s;
    }
    if (isAmong(line, u"array whole-array") && ArrayExport::isNamedIn(line.rest)) {
        return u"a read-only request cannot write a file"_s;
    }
    if (QString why = mi::EffectBan::whyRefused(line.rest); !why.isEmpty()) {
        return why;
    }
    const auto values = ValuesLine::parse(QuestionLine::parse(line.rest).subject);
    if (line.name == u"values" && values && !isCompiledFile(values->file)) {
        for (const QString& text : values->expressions + QStringList{values->condition}) {
            if (QString why = mi::EffectBan::whyRefusedInPython(text); !why.isEmpty()) {
                return why;
            }
        }
    }
    return searches ? whySearchWouldAct(session) : QString();
}

} // namespace stopline::app
