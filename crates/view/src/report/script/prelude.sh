#
# sh THIS_SCRIPT [STORE [COPY]]
# Works on a new copy of the store and never writes to the store itself. The broker that uses the store must be stopped.
# It does not start a broker.

set -eu
LC_ALL=C
export LC_ALL
unset CDPATH
# A quoted name takes its final newlines from the default IFS, which some shells do not restore.
IFS=$(printf ' \t\n.')
IFS=${IFS%.}
store=@STORE@
store=${1:-$store}
say() { printf '%s\n' "$1"; }
stop() {
    what=
    say "$1" >&2
    exit 1
}
[ -n "$store" ] || stop "No store given. Usage: sh $0 STORE [COPY]"
[ -d "$store" ] || stop "The store folder does not exist: $store"
for tool in sha256sum truncate dd cp find grep ls du od ln touch chown chmod; do
    command -v "$tool" >/dev/null || stop "The required tool $tool is not installed"
done
# The options of stat differ between systems, but the output of ls is standardised.
owner_of() {
    ls -ldnL "$1" | { read -r _ _ user group _ && echo "$user:$group"; }
}
mode_of() {
    letters=$(ls -ldnL "$1") bits=0 special=0
    for bit in 0 0 2048 0 0 1024 0 0 512; do
        letters=${letters#?} bits=$((bits * 2))
        case $letters in [rwxst]*) bits=$((bits + 1)) ;; esac
        case $letters in [sStT]*) special=$((special + bit)) ;; esac
    done
    echo $((special + bits))
}
# Only GNU cp keeps holes. Any other copies one file at a time, and the zeros at the end of each are then released.
keeps_holes=
if cp --help 2>&1 | grep -q -e --reflink; then keeps_holes=yes; fi

# escaped TEXT: prints UTF-8 text as a value in a settings file, which Java reads as ISO-8859-1
escaped() {
    code=0 pending=0
    for byte in $(printf %s "$1" | od -An -v -tu1); do
        if [ "$pending" -gt 0 ]; then
            [ $((byte >> 6)) -eq 2 ] || return 1
            code=$((code << 6 | byte & 63)) pending=$((pending - 1))
        elif [ "$byte" -ge 240 ]; then code=$((byte & 7)) pending=3
        elif [ "$byte" -ge 224 ]; then code=$((byte & 15)) pending=2
        elif [ "$byte" -ge 194 ]; then code=$((byte & 31)) pending=1
        elif [ "$byte" -ge 128 ]; then return 1
        else code=$byte
        fi
        if [ "$pending" -gt 0 ]; then continue
        elif [ "$code" -gt 65535 ]; then printf '\\u%04x\\u%04x' $((55232 + (code >> 10))) $((56320 + (code & 1023)))
        elif [ "$code" -lt 32 ] || [ "$code" -gt 126 ]; then printf '\\u%04x' "$code"
        elif [ "$code" -eq 92 ]; then printf '\\\\'
        else printf "\\$((code >> 6))$((code >> 3 & 7))$((code & 7))"
        fi
    done
    [ "$pending" -eq 0 ]
}
# Use $PWD, because $(pwd) would strip a trailing newline from a name.
here=$PWD
cd -P -- "$store"
store=$PWD
cd -- "$here"
# check_new PATH: sets $new to the absolute form of a path at which a copy can be made
check_new() {
    new=${1%/}
    case $new in
    */*) parent=${new%/*}/ ;;
    *) parent=. ;;
    esac
    cd -P -- "$parent" 2>/dev/null || stop "The parent folder of $new does not exist"
    new=${PWD%/}/${new##*/}
    [ ! -e "$new" ] && [ ! -L "$new" ] || stop "Nothing was changed: $new already exists. Remove it, or choose another path: sh $0 STORE COPY"
    case $new in
    *,*) stop "Nothing was changed: the broker would read $new as a list, because it has a comma. Choose another path: sh $0 STORE COPY" ;;
    esac
    escaped "$new" >/dev/null || stop "Nothing was changed: a settings file cannot name $new, which is not in UTF-8. Choose another path: sh $0 STORE COPY"
    cd -- "$here"
}
copy=
if [ -n "${2:-}" ]; then
    check_new "$2"
    copy=$new
fi
# is_parent is set if STORE is a folder above the broker's directories.
is_parent=
# locate FOLDER: sets $from to one of the broker's directories and $to to its copy, which by default is on the same disk
locate() {
    below=${is_parent:+${1:+/$1}}
    from=${store%/}$below
    to=$from-copy
    [ -z "$copy" ] || to=$copy$below
}
# check FOLDER: stops unless the directory can be copied
check() {
    locate "$1"
    [ -d "$from" ] || stop "The store folder does not exist: $from"
    check_new "${copy:-$to}"
    # Follow symbolic links, because a linked folder is part of the store too.
    met=$(find -L "$from" -type d -exec sh -c 'for folder; do [ ! "$folder" -ef "$0" ] || echo met; done' "${new%/*}/" {} + 2>/dev/null) || :
    [ -z "$met" ] || stop "The copy would be inside the store: $new"
}
mebibytes() {
    used=$(cd -- "$1" && du -skL . 2>/dev/null) || :
    used=${used%%[!0-9]*}
    echo "$(((${used:-0} + 1023) / 1024))"
}
made=
what=
trap 'code=$?; [ -z "$what" ] || say "$what The copy is incomplete, so remove it:$made" >&2; exit "$code"' EXIT
trap 'what=${made:+Interrupted. Do not start the broker yet.}; exit 1' HUP INT TERM
# copy_tree NAME: copies a folder with GNU cp. A folder that is the root of a volume is copied entry by entry, without its lost+found.
copy_tree() {
    for entry in "$from/$1"/* "$from/$1"/.[!.]* "$from/$1"/..?*; do
        name=$1/${entry##*/}
        if [ "$name" = "$1/lost+found" ] || { [ ! -e "$entry" ] && [ ! -L "$entry" ]; }; then continue
        elif [ -d "$entry/lost+found" ]; then folder "$name"; copy_tree "$name"
        else cp -RLp --reflink=auto --sparse=always "$entry" "$name"
        fi
    done
}
# begin FOLDER MEBIBYTES: copies a directory and enters the copy. MEBIBYTES is the size without the zeros at the ends of files.
begin() {
    locate "$1"
    { mkdir -p "${to%/*}/" && mkdir "$to"; } 2>/dev/null || stop "$to cannot be created. Choose another path: sh $0 STORE COPY${made:+, and remove$made}"
    if [ -n "$copy" ]; then made=" $copy"; else made="$made $to"; fi
    what='Copying failed. Is the disk full? Can this user read every file?'
    cd "$to"
    # The broker does not use lost+found, which only root can read.
    if [ -n "$keeps_holes" ]; then
        say "Copying $from, which takes $(mebibytes "$from") MiB on disk."
        copy_tree .
    else
        say "Copying $from, which takes about $2 MiB on disk."
    fi
    inherit . 07777
    spared=0
}
# files_in NAME TEST...: runs find on the original's files in a folder
files_in() {
    (cd "$from" && top=$1 && shift && find -L ".//$top" -name lost+found -prune -o -type f "$@")
}
# count_files NAME: counts those files, apart from settings files
count_files() {
    # No name contains two slashes, so each line that starts with .// is one file, even if names contain newlines.
    files_in "$1" ! -name '*.conf' ! -name '*.properties' ! -name '*.toml' -print | grep -c '^\.//' || :
}
# spare NAME: lets the store have a file or folder on which the plan does not rest, and copies it as it is
spare() {
    [ -e "$from/$1" ] || return 0
    spared=$((spared + $(count_files "$1")))
    [ -n "$keeps_holes" ] || [ -e "./$1" ] || cp -RLp "$from/$1" "./$1"
}
# spare_older FOLDER NUMBER: spares the numbered files that precede the first analysed one. Kafka would complete an interrupted compaction.
spare_older() {
    for file in "$from/$1"/[0-9]*; do
        case ${file##*/} in
        "$2"*) break ;;
        *.swap | *.cleaned) ;;
        *) spare "$1/${file##*/}" ;;
        esac
    done
}
# same SUM DATA_LENGTH LENGTH FILE [ESCAPED NAME FOR MESSAGES]: verifies that the copy has the file that was analysed
same() {
    [ -f "$from/$4" ] || stop "The store differs from the one that was analysed: ${5:-$4} is missing. Nothing was changed. Remove$made"
    [ -n "$keeps_holes" ] || cp -Lp "$from/$4" "./$4"
    sum=$(sha256sum <"./$4")
    [ "${sum%% *}" = "$1" ] || stop "The store differs from the one that was analysed: ${5:-$4} has changed. Generate the script again, and remove$made"
    if [ -z "$keeps_holes" ] && [ $(($3 - $2)) -ge 4096 ] && [ -w "./$4" ]; then
        truncate -s "$2" "./$4"
        truncate -s "$3" "./$4"
        touch -r "$from/$4" "./$4"
    fi
}
# no_more_than COUNT: verifies that the store has no other files than COUNT verified ones and the spared ones
no_more_than() {
    [ "$(count_files .)" -le $(($1 + spared)) ] || stop "The store differs from the one that was analysed: it has more files now, which could change the repair. Generate the script again from all of them, and remove$made"
    [ -n "$keeps_holes" ] || files_in . \( -name '*.conf' -o -name '*.properties' -o -name '*.toml' \) -exec sh -c 'for file; do [ -e "$0/$file" ] || { mkdir -p "$0/${file%/*}" && cp -Lp "$file" "$0/$file"; } || exit; done' "$to" {} +
    # The original may be write-protected, but the repair and the broker write to the copy.
    chmod -R u+w .
    what='A repair step failed. Is the disk full?'
}
# inherit NAME MASK: gives a new file or folder the owner and mode of the original's, or else those of its folder. The owner may always write.
inherit() {
    like=$from/$1
    mask=07777
    [ -e "$like" ] || { like=./$1 && like=${like%/*} && mask=$2; }
    chown "$(owner_of "$like")" "./$1" 2>/dev/null || :
    chmod "$(printf %o "$(($(mode_of "$like") & mask | 0200))")" "./$1"
}
# folder NAME: creates a folder unless it exists
folder() {
    [ -d "./$1" ] || { mkdir "./$1" && inherit "$1" 07777; }
}
# create FILE: creates an empty file, or empties one
create() {
    [ -e "./$1" ] || { : >"./$1" && inherit "$1" 0666; }
    : >"./$1"
}
# put FILE OFFSET: overwrites a file at OFFSET with standard input
put() {
    dd of="./$1" bs=1 seek="$2" conv=notrunc 2>/dev/null
}
# unchanged FOLDER: links a directory that the plan does not change into COPY, so that storescope can analyse COPY as one broker
unchanged() {
    locate "$1"
    [ -n "$is_parent" ] && [ -n "$copy" ] && [ -d "$from" ] || return 0
    mkdir -p "${to%/*}"
    ln -s "$from" "$to"
    say "The plan does not change $from, so $to is only a link to it."
}
ready() {
    locate "$1"
    say "The copy is ready, and takes $(mebibytes "$to") MiB on disk: $to"
    # Only root can give files to another user.
    owner=$(owner_of "$from")
    [ "$(owner_of "$to")" = "$owner" ] || say "The copy and the store have different owners. As root, run: chown -R $owner $to"
    case $(escaped "$to") in
    *\\u*) say 'The path is not in ASCII, so it has \u escapes below. Keep them, and start the broker in a UTF-8 locale.' ;;
    esac
}
# path_of FOLDER: prints the path of a directory's copy for a settings file
path_of() {
    locate "$1"
    escaped "$to"
}
# replacement FOLDER: shows which path replaces which
replacement() {
    locate "$1"
    say "  $(escaped "$from") -> $(escaped "$to")"
}
