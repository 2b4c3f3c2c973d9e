#include "replay/debugger/session/steps/source_loops.h"

#include "gdbmi/source/source_file.h"
#include "replay/debugger/session/steps/loop_counters.h"
#include "replay/debugger/session/steps/python_outline.h"

#include <QRegularExpression>

#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

class LoopsOfC {
  public:
    explicit LoopsOfC(const std::vector<source::Token>& tokens) {
        std::vector<std::size_t> open;
        int skipped = 0; // the depth of #if inside an #else, whose brackets would be counted twice
        for (std::size_t i = 0; i < tokens.size(); ++i) {
            const source::Token& token = tokens[i];
            if (token.inDirective && i > 0 && tokens[i - 1].text == "#") {
                skipped += token.text.starts_with(skipped > 0 ? "if" : "el") ? 1 : 0;
                skipped -= skipped > 0 && token.text == "endif" ? 1 : 0;
            }
            if (token.inDirective || skipped > 0) {
                continue;
            }
            m_closers.push_back(m_tokens.size());
            if (token.text == "(" || token.text == "{") {
                open.push_back(m_tokens.size());
            } else if ((token.text == ")" || token.text == "}") && !open.empty()) {
                m_closers[open.back()] = m_tokens.size();
                open.pop_back();
            }
            m_tokens.push_back(&token);
        }
    }

    [[nodiscard]] std::vector<SourceLoop> loops() const {
        std::vector<SourceLoop> found;
        std::set<std::size_t> tails; // the `while` of each `do`
        for (std::size_t i = 0; i < m_tokens.size(); ++i) {
            if (is(i, "do")) {
                const std::size_t tail = afterStatement(i + 1, 0);
                tails.insert(tail);
                if (is(tail + 2, "0") && is(tail + 3, ")")) {
                    continue;
                }
            }
            if (is(i, "do") || is(i, "for") || (is(i, "while") && !tails.contains(i))) {
                found.push_back({m_tokens[i]->line, m_tokens[afterStatement(i, 0) - 1]->line});
            }
        }
        return found;
    }

  private:
    [[nodiscard]] bool is(std::size_t at, std::string_view text) const {
        return at < m_tokens.size() && m_tokens[at]->text == text;
    }
    /// After a token, or after the brackets that it opens.
    [[nodiscard]] std::size_t after(std::size_t at) const {
        return at < m_tokens.size() ? m_closers[at] + 1 : m_tokens.size();
    }

    [[nodiscard]] std::size_t afterStatement(std::size_t at, int depth) const {
        constexpr int kDeepest = 200;
        if (is(at, "{") || depth == kDeepest) {
            return after(at);
        }
        if (is(at, "for") || is(at, "while") || is(at, "switch") || is(at, "if")) {
            const std::size_t end = afterStatement(after(at + 1), depth + 1);
            return is(at, "if") && is(end, "else") ? afterStatement(end + 1, depth + 1) : end;
        }
        at = is(at, "do") ? afterStatement(at + 1, depth + 1) : at;
        while (at < m_tokens.size() && !is(at, ";") && !is(at, "}")) {
            at = after(at);
        }
        return after(at);
    }

    std::vector<const source::Token*> m_tokens;
    std::vector<std::size_t> m_closers; ///< by token: its closing bracket, or itself
};

std::vector<SourceLoop> loopsOfFortran(const source::SourceFile& file) {
    static const QRegularExpression kLabel(uR"(^\s*(\d+))"_s);
    static const QRegularExpression kBegin(
        uR"(^[\d\s]*(?:\w+\s*:\s*)?do(?:\s*(\d+))?(?:[\s;]*$|[\s,]+[a-z]|while\s*\())"_s);
    static const QRegularExpression kEnd(uR"(^[\d\s]*end\s*do\b)"_s);
    std::vector<SourceLoop> found;
    std::vector<std::pair<std::size_t, int>> open; // with the label that ends each
    for (const source::Statement& statement : file.statements()) {
        const QString code = statement.isDirective() ? QString() : QString::fromStdString(statement.code());
        if (const auto begin = kBegin.match(code); begin.hasMatch()) {
            open.emplace_back(found.size(), begin.captured(1).toInt());
            found.push_back({statement.firstLine(), statement.lastLine()});
            continue;
        }
        const int label = kLabel.match(code).captured(1).toInt();
        for (bool ends = code.contains(kEnd);
             !open.empty() && (ends || (label != 0 && label == open.back().second)); ends = false) {
            found[open.back().first].last = statement.lastLine();
            open.pop_back();
        }
    }
    return found;
}

std::vector<SourceLoop> loopsOfPython(std::string_view text) {
    std::vector<SourceLoop> loops;
    for (const PythonStatement& one : pythonOutline(QString::fromStdString(std::string(text)))) {
        if (one.isLoop()) {
            loops.push_back({one.first, one.blockEnd, countsOfPythonHead(one.masked)});
        }
    }
    return loops;
}

} // namespace

std::vector<SourceLoop> sourceLoops(std::string_view path, std::string_view text) {
    if (path.ends_with(".py")) {
        return loopsOfPython(text);
    }
    const source::Form form = source::formOf(path, text);
    const source::SourceFile file(text, form);
    std::vector<SourceLoop> loops =
        form == source::Form::C ? LoopsOfC(source::scanC(text)).loops() : loopsOfFortran(file);
    readCounters(file, loops);
    return loops;
}

} // namespace stopline::replay
