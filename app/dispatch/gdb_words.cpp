#include "app/dispatch/gdb_words.h"

#include <QRegularExpression>
#include <QStringList>

#include <array>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString expandGdbAbbreviation(const QString& word) {
    // The part after the bar may be cut short. Other verbs have no abbreviations, so that a new verb never
    // changes the meaning of a script.
    static const QStringList kNames =
        u"adv|ance ba|cktrace br|eak cal|l cat|ch cle|ar comm|ands cond|ition cont|inue del|ete dis|able "
        "disas|semble disp|lay do|wn en|able fin|ish fr|ame he|lp i|nfo ig|nore li|st nex|t pr|int "
        "pt|ype qui|t reverse-c|ontinue reverse-f|inish ru|n she|ll so|urce t|hread tb|reak u|ntil und|isplay wa|tch wha|tis whe|re"_s
            .split(u' ');
    for (const QString& entry : kNames) {
        QString name = QString(entry).remove(u'|');
        if (word.size() >= entry.indexOf(u'|') && name.startsWith(word)) {
            return name;
        }
    }
    return word;
}

bool startsWithGdbShorthand(const QString& line) {
    const QString word = line.section(u' ', 0, 0).toLower();
    const QString name = word.section(u'/', 0, 0);
    return word == u"x" || expandGdbAbbreviation(name) != name;
}

QString adviceForGdbCommand(const QString& word) {
    struct Advice {
        QStringView commands;
        QStringView text;
    };
    static constexpr std::array kAdvice{
        Advice{u"return jump j signal",
               u"A replay could not repeat it. Change a variable with `set var`, or go back with `undo`"},
        Advice{u"rwatch awatch", u"`watch` stops at writes; reads cannot be watched"},
        Advice{u"dprintf", u"Use `log LOCATION \"MESSAGE\"`"},
        Advice{u"hbreak thbreak rbreak", u"Use `break` or `tbreak`"},
        Advice{u"record checkpoint", u"The run is always recorded; go back with `reverse-next` or `undo`"},
        Advice{u"reverse-stepi reverse-nexti", u"Use `reverse-step` or `reverse-next`, which go by line"},
        Advice{u"file attach target core-file",
               u"Name the program on the command line, or use `stopline attach` or `stopline cores`"},
        Advice{u"directory dir", u"Use `sourcemap OLD NEW`"},
        Advice{u"interrupt", u"Use `pause` or Ctrl+C"},
        Advice{u"starti", u"Use `start`"},
        Advice{u"inferior", u"Use `focus RANKS` or `show RANK`"},
        Advice{u"tui layout", u"Start Stopline without --cli for the window"},
        Advice{u"define document if while", u"Put verbs in a file and run it with `source FILE`"},
        Advice{
            u"python py handle macro dump find sharedlibrary skip apropos maintenance search forward-search "
            "reverse-search pwd gcore generate-core-file",
            u"Put `console` before it to pass it to the gdb of each focused rank"}};
    for (const Advice& advice : kAdvice) {
        if (advice.commands.split(u' ').contains(QStringView(word))) {
            return advice.text.toString();
        }
    }
    return {};
}

QString adviceForRefusedLine(const QString& line) {
    struct Advice {
        QStringView pattern;
        QStringView text;
    };
    static constexpr std::array kAdvice{
        Advice{uR"((?:c|cont|continue) +\d+)", u"`ignore ID N` skips the next N hits of a breakpoint."},
        Advice{u"(?:r|run|start|restart) +(?!within |first).+",
               u"The program's arguments and input are given on Stopline's command line."},
        Advice{uR"((?:bt|backtrace|where) +(-\d+))", uR"(`console bt \1` prints the outermost frames.)"},
        Advice{uR"(output +([^\d\s].*))",
               uR"(`output` prints the ranks' output. For a value, use `print \1`.)"},
        Advice{u"show +([a-z].*)", uR"(`show` selects a rank. For a setting of gdb, use `console show \1`.)"},
        Advice{u"enable +(?:once|delete|count) .*", u"`tbreak` sets a breakpoint that stops once."},
        Advice{u"(?:delete|disable) +display(.*)", uR"(Use `undisplay\1`.)"}};
    for (const Advice& advice : kAdvice) {
        const QRegularExpression pattern(QRegularExpression::anchoredPattern(advice.pattern));
        if (line.contains(pattern)) {
            return u"note: "_s + QString(line).replace(pattern, advice.text.toString());
        }
    }
    return {};
}

} // namespace stopline::app
