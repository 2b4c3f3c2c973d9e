#include "replay/analyses/explain/inputs/key_catalog.h"

#include "gdbmi/source/edit_distance.h"
#include "gdbmi/source/input_text.h"
#include "gdbmi/source/source_file.h"

#include <QDir>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool isPlainName(std::string_view text) {
    return !text.empty() && !source::isDigit(text.front()) &&
           std::ranges::all_of(text, source::isWordCharacter);
}

/// The name in "dt", "time.dt" or "dt = %lf". Empty for other strings.
std::string keyInLiteral(std::string_view literal) {
    std::string_view name = literal.substr(1, literal.find('%') - 1);
    name = name.substr(0, name.find_last_not_of("\"' =:") + 1);
    name.remove_prefix(name.find_last_of("./") + 1);
    return isPlainName(name) ? std::string(name) : "";
}

bool isOutputStatement(const source::Statement& statement) {
    const std::string first = source::lowerCase(statement.tokens.front().text);
    return first == "write" || first == "print" || first == "printf" || first == "fprintf";
}

/// Also takes the members of a namelist, and the argument of a macro such as READ(dt).
std::vector<KeyCatalog::Key> keysOfStatement(const source::Statement& statement, const QString& file) {
    const std::span<const source::Token> tokens = statement.tokens;
    const bool isNamelist = source::lowerCase(tokens.front().text) == "namelist";
    const bool isMacro =
        !statement.ignoresCase && tokens.size() > 3 && tokens[1].text == "(" && tokens[3].text == ")" &&
        std::ranges::none_of(tokens.front().text, [](char c) { return c >= 'a' && c <= 'z'; });
    std::vector<KeyCatalog::Key> keys;
    for (std::size_t i = 0; i < tokens.size() && !statement.isDirective(); ++i) {
        const source::Token& token = tokens[i];
        std::string name;
        if (token.isLiteral) {
            name = keyInLiteral(token.text);
        } else if ((isNamelist && i > 0) || (isMacro && i == 2)) {
            name = token.text;
        }
        if (isPlainName(name)) {
            keys.push_back({name, {file, token.line, {}, {}}});
        }
    }
    return keys;
}

} // namespace

KeyCatalog::KeyCatalog(const std::vector<InputFile>& inputs, const std::vector<std::string>& sources) {
    for (const InputFile& input : inputs) {
        for (const std::string_view line :
             source::inputLines(input.hasSettings() ? std::string_view(input.bytes) : "")) {
            std::ranges::copy(source::inputWords(line), std::inserter(m_inputWords, m_inputWords.end()));
        }
    }
    for (const std::string& path : sources) {
        if (!path.starts_with("/usr/include/") && !path.starts_with("/usr/lib")) {
            addSource(path);
        }
    }
    for (std::size_t i = 0; i < inputs.size(); ++i) {
        if (inputs[i].hasSettings()) {
            addUnknownKeys(inputs[i], i);
        }
    }
    std::ranges::stable_partition(m_unknown, [](const UnknownKey& one) { return one.similar.has_value(); });
}

void KeyCatalog::addSource(const std::string& path) {
    const std::string text = source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text));
    const QString name = QDir::cleanPath(QString::fromStdString(path));
    std::vector<Key> keys;
    bool followsKey = false;
    for (const source::Statement& statement : file.statements()) {
        std::vector<Key> own = keysOfStatement(statement, name);
        if (isOutputStatement(statement)) {
            std::ranges::for_each(
                own, [this](const Key& key) { m_quotedWords.insert(source::lowerCase(key.name)); });
            own.clear();
        }
        std::ranges::copy(own, std::back_inserter(keys));
        addConstants(statement, own, name);
        const bool belongsToKey = own.size() == 1 || (followsKey && own.empty());
        for (const source::Token& token : statement.tokens) {
            for (const std::string& word : source::inputWords(token.text)) {
                m_sourceWords.insert(word);
                if (belongsToKey && !token.isLiteral) {
                    keys.back().variables.insert(word);
                }
            }
        }
        // As in `if (key == "dt") { step = ...` and `case ('dt')`.
        const std::string first = source::lowerCase(statement.tokens.front().text);
        followsKey = belongsToKey && (first == "{" || (!own.empty() && (first == "if" || first == "case" ||
                                                                        first.starts_with("else"))));
    }
    std::set<std::string> given;
    for (const Key& key : keys) {
        const std::string word = source::lowerCase(key.name);
        m_quotedWords.insert(word);
        if (m_inputWords.contains(word)) {
            given.insert(word);
            m_given.try_emplace(word, key.location);
            m_setVariables.insert(key.variables.begin(), key.variables.end());
        }
    }
    if (given.size() > 1) { // otherwise the file is no parser
        std::ranges::copy_if(keys, std::back_inserter(m_unset), [&given](const Key& key) {
            return !given.contains(source::lowerCase(key.name));
        });
    }
}

/// As in `real :: dt = 0.1_dp` and `get("dt", 0.1)`.
void KeyCatalog::addConstants(const source::Statement& statement, const std::vector<Key>& keys,
                              const QString& file) {
    static const QRegularExpression kConstant(
        uR"((?:(\w+)=|,"?)(-?(?:\d+\.\d*|\.\d+|\d+(?=[ed]))(?:[ed][-+]?\d+)?)(?:_\w+|f)?(?=[",;)]|$))"_s,
        QRegularExpression::CaseInsensitiveOption);
    std::string text;
    for (const source::Token& token : statement.tokens) {
        text += (token.text == "double" || token.text == "float") ? " " : token.text;
    }
    for (const QRegularExpressionMatch& match : kConstant.globalMatch(QString::fromStdString(text))) {
        std::string name;
        if (match.hasCaptured(1)) {
            name = match.captured(1).toStdString();
        } else if (!keys.empty()) {
            name = keys.back().name;
        }
        if (!name.empty()) {
            m_constants.emplace(
                source::lowerCase(name),
                std::pair(match.captured(2), SourceLocation{file, statement.tokens.front().line, {}, {}}));
        }
    }
}

QStringList KeyCatalog::realDefaults() const {
    QStringList lines;
    for (const Key& key : m_unset) {
        if (const std::string name = source::lowerCase(key.name);
            m_constants.count(name) == 1 && !m_setVariables.contains(name)) {
            const auto& [value, place] = m_constants.find(name)->second;
            if (source::valueOfNumber(value.toStdString()) != 0 && place.file == key.location.file) {
                lines << u"%1 = %2 (%3:%4)"_s.arg(QString::fromStdString(name), value,
                                                  place.file.section(u'/', -1), QString::number(place.line));
            }
        }
    }
    lines.removeDuplicates();
    return lines;
}

void KeyCatalog::addUnknownKeys(const InputFile& input, std::size_t index) {
    std::vector<UnknownKey> unknown;
    // An input can define constants of its own.
    std::set<std::string> used;
    for (const std::string_view line : source::inputLines(input.bytes)) {
        if (const std::string_view code = source::withoutComment(line); std::ranges::count(code, '=') == 1) {
            std::ranges::copy(source::inputWords(code.substr(code.find('='))),
                              std::inserter(used, used.end()));
        }
    }
    std::size_t known = 0;
    int number = 0;
    for (const std::string_view line : source::inputLines(input.bytes)) {
        ++number;
        for (const std::string_view key : source::inputKeys(line)) {
            // A parser can read the number of `range1` or `range_1` by itself.
            const std::string word = source::lowerCase(key);
            const std::string stem = word.substr(0, word.find_last_not_of("0123456789_") + 1);
            if (m_quotedWords.contains(word) || m_quotedWords.contains(stem) ||
                m_quotedWords.contains(stem + '_')) {
                ++known;
            } else if (!isInSources(word) && !used.contains(word)) {
                unknown.push_back(
                    {index, number, std::size_t(key.data() - input.bytes.data()), std::string(key)});
            }
        }
    }
    // With many unknown words, the file is prose or data, or its parser has no sources.
    for (UnknownKey& one : std::span(unknown).first(unknown.size() <= known ? unknown.size() : 0)) {
        one.similar = similarTo(source::lowerCase(one.name));
        if (one.similar || (unknown.size() <= 2 && 4 * unknown.size() <= known)) {
            m_unknown.push_back(one);
        }
    }
}

std::optional<KeyCatalog::Key> KeyCatalog::similarTo(const std::string& name) const {
    constexpr std::size_t kLongestKey = 80;
    std::size_t fewest = name.size() < 3 || name.size() > kLongestKey ? 0 : 2 + name.size() / 7;
    std::optional<Key> best;
    for (const Key& key : m_unset) {
        if (const std::size_t edits =
                fewest != 0 ? source::editDistance(name, source::lowerCase(key.name)) : 0;
            edits < fewest) {
            fewest = edits;
            best = key;
        }
    }
    return best;
}

const KeyCatalog::Key* KeyCatalog::unsetKeyAt(const SourceLocation& statement) const {
    const auto isThere = [&, file = QDir::cleanPath(statement.file)](const Key& key) {
        return key.location.line == statement.line && key.location.file == file;
    };
    return std::ranges::count_if(m_unset, isThere) == 1 ? &*std::ranges::find_if(m_unset, isThere) : nullptr;
}

std::optional<KeyCatalog::Key> KeyCatalog::unsetComponent(const std::string& variable) const {
    const std::vector<std::string> words = source::inputWords(variable);
    if (variable.find('%') == std::string::npos || words.size() < 2 || m_inputWords.contains(words.back()) ||
        !m_given.contains(words.end()[-2])) {
        return std::nullopt;
    }
    return Key{words.end()[-2] + '%' + words.back(), m_given.at(words.end()[-2])};
}

const KeyCatalog::Key* KeyCatalog::unsetKeyOf(const std::string& variable) const {
    const std::string name = source::lowerCase(variable);
    if (m_setVariables.contains(name) || m_inputWords.contains(name) || name.size() < 2) {
        return nullptr;
    }
    const auto equal =
        std::ranges::find(m_unset, name, [](const Key& key) { return source::lowerCase(key.name); });
    const auto sets = [&name](const Key& key) { return key.variables.contains(name); };
    if (equal != m_unset.end()) {
        return &*equal;
    }
    if (std::ranges::count_if(m_unset, sets) == 1) {
        return &*std::ranges::find_if(m_unset, sets);
    }
    return nullptr;
}

} // namespace stopline::replay
